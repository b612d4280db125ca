# shellcheck shell=bash
# Installs Kubernetes' programs and builds the images, all below target/. No registry is needed.
# Sourced by ../try-kubernetes.

readonly EARLIER_RELEASE=cfd2a9e9 EARLIER_VERSION=0.3.0
readonly EARLIER_CHECKOUT=$CACHE/release-$EARLIER_RELEASE

install_programs() {
  local program install_command=''
  ensure_conda_program kubelet kubernetes/conda kubernetes-{server,node,client}=1.34 etcd coredns
  ensure_helm
  ensure_seaweedfs
  # Unpacked, because installing containerd would start a system service.
  if [[ ! -x $CACHE/usr/bin/containerd && ${FLOE_NO_INSTALL:-0} != 1 ]]; then
    unpack_packages "$CACHE" containerd runc containernetworking-plugins >"$WORK_DIR/install.log" 2>&1 ||
      fail "containerd was not unpacked; see $WORK_DIR/install.log"
  fi
  for program in podman debootstrap openssl curl ip:iproute2 nft:nftables; do
    command -v "${program%:*}" >/dev/null || install_package "${program#*:}" "${program#*:}" ||
      fail "${program%:*} is not installed; to install it: $install_command"
  done
  for program in containerd kubelet kubeadm etcd coredns helm weed; do
    command -v "$program" >/dev/null ||
      fail "$program is not installed" 'it is installed from conda-forge or Debian if micromamba and apt are there'
  done
}

# Podman only builds, in a store of its own.
export FLOE_PODMAN_OPTS="--root=$CACHE/podman --runroot=$CACHE/podman-run --cgroup-manager=cgroupfs"
FLOE_PODMAN_BUILD_OPTS="--isolation=chroot --ulimit=nofile=$(ulimit -Hn) --ulimit=nproc=4000"
export FLOE_PODMAN_BUILD_OPTS

builder() {
  local options
  read -r -a options <<<"$FLOE_PODMAN_OPTS"
  podman "${options[@]}" "$@"
}

# Imports directory $1 as image $2. The other arguments are options of `podman import`.
import_image() {
  tar -C "$1" -c . | builder import --quiet "${@:3}" - "$2" >/dev/null
}

build_base_images() {
  local root=$CACHE/rootfs
  ! builder image exists localhost/pause:1 || return 0
  say 'building the base and pause images'
  rm -rf -- "$root"
  debootstrap --variant=minbase --include=liburing2 bookworm "$root" >"$CACHE/build.log" 2>&1 ||
    fail "debootstrap failed; see $CACHE/build.log"
  import_image "$root" localhost/floe-base:1 --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin'
  import_image "$root" localhost/pause:1 --change 'ENTRYPOINT ["/bin/sleep", "infinity"]' --change 'USER 65535'
  rm -rf -- "$root"
}

build_dns_image() {
  local root=$CACHE/rootfs
  ! builder image exists localhost/coredns:1 || return 0
  install -D -- "$(command -v coredns)" "$root/coredns"
  import_image "$root" localhost/coredns:1 --change 'ENTRYPOINT ["/coredns"]'
  rm -rf -- "$root"
}

# Builds the image of the checkout $1, with its own Dockerfile, as floe:$2.
build_floe_image() {
  say "building the image floe:$2"
  "$1/docker/build" --tool podman --base localhost/floe-base:1 --tag "localhost/floe:$2" \
    >"$CACHE/build.log" 2>&1 || fail "the image was not built; see $CACHE/build.log"
}

build_earlier_image() {
  ! builder image exists "localhost/floe:$EARLIER_VERSION" || return 0
  rm -rf -- "$EARLIER_CHECKOUT"
  mkdir -p -- "$EARLIER_CHECKOUT"
  git -C "$CHECKOUT" archive "$EARLIER_RELEASE" | tar -x -C "$EARLIER_CHECKOUT"
  (unset FLOE_NO_BUILD && FLOE_NO_AOT=1 build_floe_image "$EARLIER_CHECKOUT" "$EARLIER_VERSION")
  # Only its chart is still needed.
  find "$EARLIER_CHECKOUT" -mindepth 1 -maxdepth 1 ! -name docker -exec rm -rf -- {} +
}

# What does not depend on the sources.
prepare() {
  install_programs
  build_base_images
  build_dns_image
  build_earlier_image
}

# Gives containerd the images. It has no registry to pull them from.
load_images() {
  local image
  for image in pause:1 coredns:1 floe:try "floe:$EARLIER_VERSION"; do
    builder save --quiet "localhost/$image" | ctr --namespace k8s.io images import - >/dev/null
  done
}
