# shellcheck shell=bash
# Keeps the cluster away from the host: namespaces, a cgroup subtree, and read-only kernel settings.
# Sourced by ../try-kubernetes.

# The machine's address, and that of a client outside it. No route leads anywhere else.
readonly MACHINE=192.0.2.1 OUTSIDE=192.0.2.2

# Prints `TYPE MOUNT-POINT CONTROLLERS OWN-CGROUP` for each cgroup hierarchy.
list_hierarchies() {
  local type point options controllers own
  while read -r type point options; do
    while IFS=: read -r _ controllers own; do
      if [[ $type == cgroup2 && -z $controllers || $type == cgroup && ,$options, == *,$controllers,* ]]; then
        printf '%s %s %s %s\n' "$type" "$point" "${controllers:-rw}" "${own%/}"
      fi
    done </proc/self/cgroup
  done < <(findmnt -rn -t cgroup,cgroup2 -o FSTYPE,TARGET,FS-OPTIONS)
}

# Moves this process into a new cgroup $1 below its present one, so that the host's limits still apply.
enter_cgroups() {
  local point controllers own file
  while read -r _ point controllers own; do
    mkdir -- "$point$own/$1"
    if [[ $controllers == *cpuset* ]]; then
      for file in cpuset.cpus cpuset.mems; do cat -- "$point$own/$file" >"$point$own/$1/$file"; done
    fi
    echo "$BASHPID" >"$point$own/$1/cgroup.procs"
  done <"$RUN/hierarchies"
}

remove_cgroups() {
  local point own
  while read -r _ point _ own; do
    [[ ! -d $point$own/$1 ]] || find "$point$own/$1" -depth -type d -delete
  done <"$RUN/hierarchies"
}

# Runs a command as the first process of new namespaces. Its end ends every process and mount in them.
isolate() {
  enter_cgroups "${RUN##*/}"
  exec unshare --net --mount --pid --uts --ipc --cgroup --kill-child --mount-proc -- "$@"
}

# The kubelet does not start unless it reads these values or can write them. They choose what a machine
# does when memory runs out or the kernel fails, which is for the host to say. So the kubelet gets a view
# that has them, and the kernel keeps its own.
readonly KUBELET_EXPECTS=(vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000)

protect_kernel_settings() {
  local setting file type point controllers
  mount --bind /proc/sys /proc/sys
  # These belong to the network namespace.
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  for setting in "${KUBELET_EXPECTS[@]}"; do
    file=$(mktemp "$RUN/sysctl.XXXXXX")
    echo "${setting#*=}" >"$file"
    mount --bind -o ro "$file" "/proc/sys/${setting%=*}"
  done
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  # In a cgroup namespace, a new mount shows only the subtree.
  while read -r type point controllers _; do
    mkdir -p -- "$point"
    mount -t "$type" -o "$controllers" "$type" "$point"
  done <"$RUN/hierarchies"
}

# The kubelet and the network plugins have fixed paths in these directories.
protect_files() {
  local directory
  mount -t tmpfs tmpfs /run
  for directory in /var/lib /var/log; do
    mkdir -p -- "$RUN/overlay$directory"/{upper,work}
    mount -t overlay overlay "$directory" \
      -o "lowerdir=$directory,upperdir=$RUN/overlay$directory/upper,workdir=$RUN/overlay$directory/work"
  done
  # Shared only among the namespaces that the cluster creates.
  mount --make-rshared /
}

create_network() {
  hostname machine
  ip link set lo up
  ip netns add outside
  ip link add uplink type veth peer name eth0 netns outside
  ip address add "$MACHINE/24" dev uplink
  ip link set uplink up
  ip route add default via "$OUTSIDE"
  ip -n outside address add "$OUTSIDE/24" dev eth0
  ip -n outside link set eth0 up
  echo 1 >/proc/sys/net/ipv4/ip_forward
}
