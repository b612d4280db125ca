package io.floe.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.cli.process.Launcher;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What running under `docker/seccomp.json` on one machine cannot show. `ArchiveMultiJvmTest` runs
/// under it.
final class SeccompProfileTest {
  private final Config profile =
      ConfigFactory.parseFile(Launcher.home().resolve("docker/seccomp.json").toFile());

  private final List<String> allowed =
      profile.getConfigList("syscalls").stream()
          .filter(rule -> rule.getString("action").equals("SCMP_ACT_ALLOW"))
          .flatMap(rule -> rule.getStringList("names").stream())
          .toList();

  @Test
  void deniesByDefaultAndAllowsNothingThatChangesTheHost() {
    assertThat(profile.getString("defaultAction")).isEqualTo("SCMP_ACT_ERRNO");
    assertThat(allowed)
        .contains("io_uring_setup", "io_uring_enter", "io_uring_register")
        .doesNotContainAnyElementsOf(
            words(
                "add_key bpf chroot clock_settime clone3 finit_module init_module kexec_load keyctl"
                    + " mknodat mount open_by_handle_at perf_event_open ptrace reboot setns unshare"
                    + " userfaultfd"));
  }

  /// aarch64 lacks older calls such as `open` and `poll`, so its C library makes these.
  @Test
  void allowsTheCallsOfAarch64() {
    assertThat(profile.getStringList("architectures")).contains("SCMP_ARCH_AARCH64");
    assertThat(allowed)
        .containsAll(
            words(
                "clone dup3 epoll_create1 epoll_pwait eventfd2 faccessat fchmodat fchownat getdents64"
                    + " getpgid linkat mkdirat newfstatat openat pipe2 ppoll pselect6 readlinkat"
                    + " renameat setitimer symlinkat unlinkat utimensat"));
  }

  /// Without `no-new-privileges`, runc loads the filter while it is still root.
  @Test
  void allowsWhatTheRuntimeDoesBetweenLoadingTheFilterAndExec() {
    assertThat(allowed)
        .containsAll(
            words(
                "capget capset chdir close_range execve faccessat2 fchown fcntl fstatfs futex getcwd"
                    + " getdents64 getppid openat2 prctl setgid setgroups setuid statx write"));
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }
}
