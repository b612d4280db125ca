package io.floe.multijvm.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plain files stand for the cgroups, because a machine has only one version of the controller.
final class WriteCapTest {
  @TempDir Path root;

  private Path file(String name) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.createFile(file);
  }

  @Test
  void version1CapsTheOwnGroupAndTheRootThatWritesBack() throws IOException {
    Path top = file("blkio/blkio.throttle.write_bps_device");
    Path own = file("blkio/user.slice/blkio.throttle.write_bps_device");
    WriteCap cap = WriteCap.of(root, List.of("8:pids:/", "7:blkio:/user.slice", "0::/"));

    cap.set("7:1000", 500);
    assertThat(List.of(top, own)).allSatisfy(each -> assertThat(each).hasContent("7:1000 500"));
    cap.lift("7:1000");
    assertThat(List.of(top, own)).allSatisfy(each -> assertThat(each).hasContent("7:1000 0"));
  }

  @Test
  void version2CapsTheNearestGroupThatHasTheController() throws IOException {
    Path far = file("user.slice/io.max");
    Path near = file("user.slice/user-0.slice/io.max");
    WriteCap cap = WriteCap.of(root, List.of("0::/user.slice/user-0.slice/session-1.scope"));

    cap.set("7:1000", 500);
    assertThat(near).hasContent("7:1000 wbps=500");
    assertThat(far).isEmptyFile();
    cap.lift("7:100");
    assertThat(near).as("another device has no rule to lift").hasContent("7:1000 wbps=500");
    cap.lift("7:1000");
    assertThat(near).hasContent("7:1000 wbps=max");
  }

  @Test
  void withoutTheControllerItSaysHowToGetIt() {
    assertThatThrownBy(() -> WriteCap.of(root, List.of("0::/")).set("7:1000", 500))
        .hasMessageContaining("cgroup.subtree_control");
  }
}
