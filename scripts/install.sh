# shellcheck shell=bash
# Installs system packages: liburing, and the tools that the tests need.
# Sourced by ../floe.

has_liburing() {
  local lib directories
  IFS=: read -r -a directories <<<"${LD_LIBRARY_PATH:-}"
  for lib in ${directories[@]+"${directories[@]}"}; do
    [[ ! -e ${lib:-.}/liburing.so.2 ]] || return 0
  done
  for lib in /lib/*/liburing.so.2 /usr/lib/*/liburing.so.2 /lib64/liburing.so.2 \
    /usr/lib64/liburing.so.2 /usr/lib/liburing.so.2 /usr/local/lib/liburing.so.2 \
    /usr/local/lib/*/liburing.so.2; do
    [[ ! -e $lib ]] || return 0
  done
  # Any other directory that the dynamic linker is configured to search.
  [[ $(PATH=$PATH:/sbin ldconfig -p 2>/dev/null) == *liburing.so.2* ]]
}

# Installs packages when that is allowed. $1 names the package for apt and zypper, $2 elsewhere.
# Sets install_command. Fails when it did not install.
install_package() {
  local installer sudo=()
  if command -v apt-get >/dev/null; then
    installer=(apt-get install -y -q --no-install-recommends "$1")
  elif command -v dnf >/dev/null; then
    installer=(dnf install -y -q "$2")
  elif command -v zypper >/dev/null; then
    installer=(zypper --non-interactive install "$1")
  elif command -v pacman >/dev/null; then
    installer=(pacman -S --noconfirm "$2")
  elif command -v apk >/dev/null; then
    installer=(apk add "$2")
  else
    install_command="install $1"
    return 1
  fi
  [[ $(id -u) == 0 ]] || sudo=(sudo)
  install_command="${sudo[*]:+${sudo[*]} }${installer[*]}"
  [[ ${FLOE_NO_INSTALL:-0} != 1 ]] || return 1
  if [[ ${#sudo[@]} -gt 0 ]]; then
    sudo -n true 2>/dev/null || return 1
    sudo=(sudo -n)
  fi
  # One attempt for each checkout: without a network it would cost seconds at every start.
  [[ ! -e $WORK_DIR/no-$1 ]] || return 1
  local log=$WORK_DIR/install.log
  mkdir -p -- "$WORK_DIR"
  printf 'floe: installing %s (FLOE_NO_INSTALL=1 forbids it) …\n' "${installer[-1]}" >&2
  # An installer that takes Ctrl-C for a failure ends as one, and the next attempt would follow.
  trap 'exit 130' INT
  # Without --foreground, which BusyBox does not know, it does not hear of Ctrl-C at all.
  local limit=(timeout 120)
  ! timeout --foreground 1 true 2>/dev/null || limit=(timeout --foreground 120)
  if "${limit[@]}" "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive "${installer[@]}" \
    >"$log" 2>&1 </dev/null; then
    return 0
  fi
  if [[ ${installer[0]} == apt-get ]]; then
    # A fresh container has no package lists.
    "${limit[@]}" "${sudo[@]}" apt-get update -q >>"$log" 2>&1 </dev/null || true
    if "${limit[@]}" "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive "${installer[@]}" \
      >>"$log" 2>&1 </dev/null; then
      return 0
    fi
  fi
  touch -- "$WORK_DIR/no-$1"
  return 1
}

ensure_liburing() {
  [[ $(uname -s) == Linux ]] || return 0
  ! has_liburing || return 0
  local install_command=''
  if install_package liburing2 liburing; then
    if has_liburing; then
      printf 'floe: installed liburing2\n' >&2
      return 0
    fi
    # Installed, and not where it was looked for: do not try again at every start.
    touch -- "$WORK_DIR/no-liburing2"
  fi
  printf 'floe: no liburing.so.2, going on with plain file I/O; for io_uring: %s\n' \
    "$install_command" >&2
}

ensure_kcat() {
  local install_command=''
  command -v kcat >/dev/null || install_package kcat kcat ||
    fail "kcat is not installed; to install it: $install_command"
}

# Installs what the tests need, if that is allowed. Without ip and nft the network faults fail;
# without kcat, shellcheck or libseccomp their tests are skipped.
ensure_test_tools() {
  local install_command=''
  ensure_liburing
  command -v ip >/dev/null || install_package iproute2 iproute || true
  command -v nft >/dev/null || install_package nftables nftables || true
  command -v kcat >/dev/null || install_package kcat kcat || true
  command -v shellcheck >/dev/null || install_package shellcheck ShellCheck || true
  [[ $(PATH=$PATH:/sbin ldconfig -p 2>/dev/null) == *libseccomp.so.2* ]] ||
    install_package libseccomp2 libseccomp || true
}

# Installs the tools that create XFS and btrfs images, if that is allowed. Without them the tests on
# those file systems are skipped.
ensure_mkfs() {
  local install_command=''
  command -v mkfs.xfs >/dev/null || install_package xfsprogs xfsprogs || true
  command -v mkfs.btrfs >/dev/null || install_package btrfs-progs btrfs-progs || true
}

# Installs what the rented profile of the server benchmark runs, if that is allowed. Without them it
# says what is missing.
ensure_rented_tools() {
  local install_command=''
  command -v mkfs.ext4 >/dev/null || install_package e2fsprogs e2fsprogs || true
  command -v tc >/dev/null || install_package iproute2 iproute-tc || true
  command -v nft >/dev/null || install_package nftables nftables || true
}

# Installs the library that gives one process a wrong clock, if that is allowed. Without it the clock
# faults fail.
ensure_faketime() {
  local install_command=''
  compgen -G '/usr/lib*/faketime' >/dev/null || compgen -G '/usr/lib/*/faketime' >/dev/null ||
    install_package libfaketime libfaketime || true
}

# Installs what compiles a C program against liburing, if that is allowed. Without it the check of the
# io_uring constants against the headers is skipped.
ensure_c_headers() {
  local install_command=''
  command -v gcc >/dev/null || install_package gcc gcc || true
  [[ -f /usr/include/liburing.h ]] || install_package liburing-dev liburing-devel || true
}

# Installs the packages $3... from conda-forge into target/$2, unless their program $1 is installed, or
# micromamba is missing or not allowed. Without the program its tests are skipped.
ensure_conda_program() {
  local program=$1 home=$WORK_DIR/$2 package=$3
  if command -v "$program" >/dev/null || [[ -x $home/bin/$program || ${FLOE_NO_INSTALL:-0} == 1 ]] ||
    ! command -v micromamba >/dev/null; then
    return 0
  fi
  printf 'floe: installing %s in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$package" "$home" >&2
  mkdir -p -- "$WORK_DIR"
  timeout --foreground 300 micromamba create -y -q -p "$home" -c conda-forge \
    "${@:3}" >"$WORK_DIR/install.log" 2>&1 </dev/null 9>&- ||
    printf 'floe: %s was not installed; see %s\n' "$package" "$WORK_DIR/install.log" >&2
}

ensure_helm() {
  ensure_conda_program helm helm kubernetes-helm
}

# The S3 server of the tests.
ensure_seaweedfs() {
  ensure_conda_program weed seaweedfs seaweedfs
}

# Debian has no MySQL server. 8.4 is a release with long-term support.
ensure_mysql() {
  ensure_conda_program mysqld mysql mysql-server=8.4
}

# Unpacks the distribution's packages of prometheus and promtool into target/prometheus, if apt is
# there and that is allowed. Installing them would start a system service. Without them the tests
# of the alert rules and the dashboard are skipped.
ensure_prometheus() {
  local home=$WORK_DIR/prometheus
  if { command -v prometheus && command -v promtool; } >/dev/null ||
    [[ -x $home/usr/bin/promtool || ${FLOE_NO_INSTALL:-0} == 1 ]] ||
    ! command -v apt-get >/dev/null; then
    return 0
  fi
  printf 'floe: unpacking prometheus in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$home" >&2
  mkdir -p -- "$home"
  unpack_prometheus "$home" >"$WORK_DIR/install.log" 2>&1 </dev/null 9>&- ||
    printf 'floe: prometheus was not unpacked; see %s\n' "$WORK_DIR/install.log" >&2
}

unpack_prometheus() {
  unpack_packages "$1" prometheus || return
  # Newer distributions have a separate package for it.
  [[ -x $1/usr/bin/promtool ]] || unpack_packages "$1" promtool
}

# Unpacks the distribution's packages $2... into directory $1, without their dependencies.
unpack_packages() (
  cd -- "$1" || return
  # Package lists of its own need no root, and a fresh container has none.
  local package apt=(timeout --foreground 300 apt-get -q -o "Dir::State::Lists=$1/lists"
    -o "Dir::Cache=$1/cache")
  shift
  mkdir -p lists/partial cache
  "${apt[@]}" update && "${apt[@]}" download "$@" || return
  for package in ./*.deb; do
    dpkg-deb --extract "$package" . || return
  done
  rm -rf -- lists cache ./*.deb
)

# Installs Chromium and its driver, if that is allowed. Without them the browser tests are skipped.
ensure_chromium() {
  local install_command=''
  command -v chromium >/dev/null || command -v chromium-browser >/dev/null ||
    install_package chromium chromium || return 0
  command -v chromedriver >/dev/null || install_package chromium-driver chromedriver || true
}

# Installs the Python packages that the tests' file $2 pins into target/$3, if Python is there and
# that is allowed, with a link `python3` to their interpreter. $1 names them for the user. Without
# them their tests are skipped.
ensure_python_packages() {
  local requirements=$CHECKOUT/multi-jvm-tests/src/test/python/$2
  local home=$WORK_DIR/$3 log=$WORK_DIR/install.log
  [[ ${FLOE_NO_INSTALL:-0} != 1 ]] && command -v python3 >/dev/null || return 0
  # Compiled packages work with one version of Python only: that of the checkout's .python-version.
  local python wanted
  python=$(cd -- "$CHECKOUT" && python3 -c 'import sys; print(sys.executable)') || return 0
  wanted=$(printf '%s\n' "$python" && "$python" --version && cat -- "$requirements") || return 0
  [[ $wanted != "$(cat -- "$home/installed.txt" 2>/dev/null)" ]] || return 0
  printf 'floe: installing %s in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$1" "$home" >&2
  mkdir -p -- "$WORK_DIR"
  rm -rf -- "$home"
  if timeout --foreground 300 "$python" -m pip install -q --target "$home" \
    -r "$requirements" >>"$log" 2>&1 </dev/null 9>&-; then
    ln -s -- "$python" "$home/python3"
    printf '%s\n' "$wanted" >"$home/installed.txt"
  else
    rm -rf -- "$home"
    printf 'floe: could not install %s; see %s\n' "$1" "$log" >&2
  fi
}

ensure_python_clients() {
  ensure_python_packages 'the Python clients' requirements.txt kafka-clients/python
}

ensure_pyiceberg() {
  ensure_python_packages pyiceberg pyiceberg-requirements.txt pyiceberg
}

# DuckDB with its extensions, and ClickHouse as chDB.
ensure_engines() {
  ensure_python_packages 'DuckDB and ClickHouse' engines-requirements.txt engines
}

# Installs Kafka clients for Go, Python and JavaScript into target/kafka-clients, where those languages are there
# and that is allowed. Without them their tests are skipped.
ensure_kafka_clients() {
  [[ ${FLOE_NO_INSTALL:-0} != 1 ]] || return 0
  local home=$WORK_DIR/kafka-clients sources=$CHECKOUT/multi-jvm-tests/src/test
  local log=$WORK_DIR/install.log
  mkdir -p -- "$home"
  if command -v go >/dev/null; then
    printf 'floe: building the Go clients in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$home" >&2
    timeout --foreground 600 go build -C "$sources/go" -buildvcs=false -o "$home/consume" . \
      >"$log" 2>&1 </dev/null 9>&- ||
      printf 'floe: the Go clients were not built; see %s\n' "$log" >&2
  fi
  ensure_python_clients
  if command -v npm >/dev/null && ! cmp -s "$sources/js/package-lock.json" "$home/js/package-lock.json"; then
    printf 'floe: installing the JavaScript client in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$home" >&2
    mkdir -p -- "$home/js"
    cp -- "$sources"/js/package*.json "$home/js/"
    if ! (cd -- "$home/js" && timeout --foreground 300 npm ci --ignore-scripts --no-audit --no-fund) \
      >>"$log" 2>&1 </dev/null 9>&-; then
      rm -rf -- "$home/js"
      printf 'floe: the JavaScript client was not installed; see %s\n' "$log" >&2
    fi
  fi
}

# Resolves the jars of application $1 into target/applications, for a class path of its own, unless
# they are there. Without them its tests are skipped.
ensure_application() {
  local pom=$CHECKOUT/multi-jvm-tests/src/test/applications/$1/pom.xml
  local home=$WORK_DIR/applications/$1 log=$WORK_DIR/install.log
  if [[ ${FLOE_NO_INSTALL:-0} == 1 ]] || cmp -s "$pom" "$home/pom.xml"; then
    return 0
  fi
  printf 'floe: resolving %s in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$1" "$home" >&2
  rm -rf -- "$home"
  if run_maven -f "$pom" dependency:copy-dependencies -DincludeScope=runtime \
    "-DoutputDirectory=$home" >"$log" 2>&1 </dev/null 9>&-; then
    cp -- "$pom" "$home/"
  else
    printf 'floe: %s was not resolved; see %s\n' "$1" "$log" >&2
  fi
}

# Unpacks the distribution's PostgreSQL server into target/postgresql, if apt is there and the
# system has none. Installing it would start a system service.
ensure_postgresql() {
  local home=$WORK_DIR/postgresql
  if compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || [[ -d $home || ${FLOE_NO_INSTALL:-0} == 1 ]] ||
    ! command -v apt-get >/dev/null; then
    return 0
  fi
  printf 'floe: unpacking postgresql in %s (FLOE_NO_INSTALL=1 forbids it) …\n' "$home" >&2
  mkdir -p -- "$home.new"
  if unpack_postgresql "$home.new" >"$WORK_DIR/install.log" 2>&1 </dev/null 9>&-; then
    mv -- "$home.new" "$home"
  else
    printf 'floe: postgresql was not unpacked; see %s\n' "$WORK_DIR/install.log" >&2
  fi
}

unpack_postgresql() (
  cd -- "$1" || return
  local package apt=(timeout --foreground 300 apt-get -q -o "Dir::State::Lists=$1/lists"
    -o "Dir::Cache=$1/cache" -o Debug::NoLocking=1)
  mkdir -p lists/partial cache/archives/partial libraries
  "${apt[@]}" update || return
  # This also fetches the libraries that the system lacks.
  "${apt[@]}" install --download-only -y --no-install-recommends postgresql || return
  shopt -s nullglob
  for package in cache/archives/postgresql-[0-9]*.deb cache/archives/lib*.deb; do
    # Only the JIT compiler needs these, and they are larger than all the rest.
    [[ $package == */libllvm* || $package == */libz3* ]] || dpkg-deb --extract "$package" . || return
  done
  for package in {.,usr}/lib/*-linux-gnu*/*.so*; do
    mv -- "$package" libraries/
  done
  rm -rf -- lists cache
  compgen -G 'usr/lib/postgresql/*/bin/initdb'
)
