# shellcheck shell=bash
# `floe dist`: builds the archive.
# Sourced by ../floe.

# ArchiveMultiJvmTest compares these with what jdeps finds in the jars.
readonly RUNTIME_MODULES=(
  java.base java.logging java.management java.naming java.security.jgss java.security.sasl
  java.sql java.xml jdk.jfr jdk.management jdk.unsupported
  # Found at run time: socket options, and the encodings of locales other than UTF-8.
  jdk.net jdk.charsets
  # For operators: jcmd, remote JMX, and agents such as metrics exporters.
  jdk.jcmd jdk.management.agent jdk.management.jfr java.instrument jdk.httpserver
)

dist_usage() {
  cat <<'END'
Usage: floe dist [--out DIR]

Builds floe-VERSION-linux-ARCH.tar.gz and its SHA-256 checksum file, and prints the archive's path.
The archive holds a Java runtime made from this machine's JDK, so it runs on this architecture only.

  --out DIR    where to write both files (default: target/dist in the checkout)

The archive has the JVM's startup cache, unless FLOE_NO_AOT=1 is set. Only the cache differs between
two builds of the same sources with the same JDK.

docs/operating/install.md says how to install the archive.
END
}

dist_usage_error() {
  printf "floe: %s\nTry 'floe dist --help'.\n" "$1" >&2
  exit 2
}

# Copies the launcher, the jars, the configuration and the documents into directory $1.
stage_files() {
  local root=$1 jars
  cp -R -- "$CHECKOUT/tooling/distribution/src/main/archive" "$root"
  mkdir -- "$root/libexec" "$root/lib" "$root/config"
  cp -- "$CHECKOUT"/scripts/{run,jdk}.sh "$root/libexec/"
  cp -R -- "$CHECKOUT"/config/{floe.conf,jvm.options,monitoring} "$root/config/"
  cp -R -- "$CHECKOUT"/{LICENSE,NOTICE,CHANGELOG.md,docs} "$root/"
  # The directory also holds the libraries of earlier builds, so go by the class path.
  IFS=: read -r -a jars <"$DIST_DIR/classpath" || true
  cp -- "${jars[@]/#/"$DIST_DIR/"}" "$root/lib/"
  cp -- "$CHECKOUT/cli/target/floe-cli.jar" "$root/lib/floe-cli-$2.jar"
  printf 'lib/floe-cli-%s.jar:%s\n' "$2" "$(<"$DIST_DIR/classpath")" >"$root/lib/classpath"
}

# Links the Java runtime into directory $1.
stage_runtime() {
  local modules output
  modules=$(IFS=, && printf '%s' "${RUNTIME_MODULES[*]}")
  # Debug information stays, for line numbers in stack traces.
  output=$("$FOUND_JDK/bin/jlink" --output "$1" --add-modules "$modules" --no-header-files \
    --no-man-pages 2>&1) ||
    fail "jlink could not make a runtime from $FOUND_JDK:" "$output" \
      "some distributions need a package such as java-$JDK_MAJOR-openjdk-jmods"
  # The class data archive shortens every start. It is reproducible only with a fixed heap and
  # locale, so jlink does not write it.
  output=$(env -i "$1/bin/java" -Xshare:dump -Xms128m -Xmx128m -XX:+UseG1GC 2>&1) ||
    fail "the new runtime could not write its class data archive:" "$output"
  [[ ! -f $FOUND_JDK/NOTICE ]] || cp -- "$FOUND_JDK/NOTICE" "$1/"
}

# Writes the SBOM, the licence files and the completion script into directory $1.
stage_generated_files() {
  # Run from source, so that the archive needs no module but the command's to be built.
  FLOE_HOME=$1 "$FOUND_JDK/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$(packaged_class_path)" \
    "$CHECKOUT/tooling/distribution/src/main/java/io/floe/distribution/GeneratedFiles.java" \
    "$CHECKOUT/tooling/distribution/src/main/licenses" "$1" "$2"
}

# Prints the modification time of all files in the archive.
archive_timestamp() {
  sed -n 's|.*<project.build.outputTimestamp>\(.*\)</.*|\1|p' "$CHECKOUT/pom.xml"
}

# Makes the startup caches of the archive in directory $1. They fit only its runtime, and jars
# with the same modification times.
stage_startup_caches() {
  local log=$WORK_DIR/dist-aot.log
  touch --date="$(archive_timestamp)" -- "$1"/lib/*.jar
  train "$1" "$1/runtime" "$(absolute_class_path "$1" "$1/lib/classpath")" "$1/lib" "$log" ||
    fail "the run that trains the startup cache failed; its log is in $log" \
      "FLOE_NO_AOT=1 builds an archive without the cache"
}

# Writes folder $2 of directory $1 to standard output, the same bytes for the same files.
pack() {
  tar --create --directory "$1" --format=gnu --sort=name --mtime="$(archive_timestamp)" \
    --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX,a-s -- "$2" | gzip --no-name
}

command_dist() {
  local out=$WORK_DIR/dist
  while [[ $# -gt 0 ]]; do
    case $1 in
      -h | --help) dist_usage; return ;;
      --out=*) out=${1#--out=} ;;
      --out) out=${2:-}; [[ $# == 1 ]] || shift ;;
      *) dist_usage_error "unknown argument ${1@Q}" ;;
    esac
    shift
  done
  [[ -n $out ]] || dist_usage_error '--out needs a directory'
  [[ $(uname -s) == Linux ]] || fail "the archive holds this machine's Java runtime, so build it on Linux"
  [[ $out == /* ]] || out=$PWD/$out
  { mkdir -p -- "$out" && [[ -w $out ]]; } 2>/dev/null || fail "--out ${out@Q} is not a writable directory"
  find_jdk
  [[ ${FLOE_NO_AOT:-0} == 1 ]] || ensure_liburing
  build_if_stale
  # No build may change the jars meanwhile. With FLOE_NO_BUILD=1 the caller may hold the lock.
  [[ ${FLOE_NO_BUILD:-0} == 1 ]] || lock_build

  local version archive
  version=$(run_java "$(packaged_class_path)" --version | sed -n 's/^floe //p')
  archive=floe-$version-linux-$(uname -m).tar.gz
  mkdir -p -- "$WORK_DIR"
  dist_stage=$(mktemp -d -- "$WORK_DIR/stage.XXXXXX")
  dist_partial=$out/.$archive.$$
  trap 'rm -rf -- "$dist_stage" "$dist_partial"' EXIT
  printf 'building %s\n' "$archive" >&2
  stage_files "$dist_stage/floe-$version" "$version"
  stage_runtime "$dist_stage/floe-$version/runtime"
  stage_generated_files "$dist_stage/floe-$version" "$version"
  [[ ${FLOE_NO_AOT:-0} == 1 ]] || stage_startup_caches "$dist_stage/floe-$version"
  pack "$dist_stage" "floe-$version" >"$dist_partial"
  mv -- "$dist_partial" "$out/$archive"
  (cd -- "$out" && sha256sum -- "$archive" >"$archive.sha256")
  printf '%s\n' "$out/$archive"
}
