package io.floe.cli.start;

import com.typesafe.config.Config;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.server.ServerSettings;
import io.floe.storage.FileSystemWarnings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The findings that a node keeps data on a file system whose syncs are not known to be safe. They
/// leave the cluster healthy, so that exit codes stay and a rolling upgrade can proceed.
record FileSystemFindings(List<Finding> findings) implements FindingSource {
  /// Examines the node's volumes, and logs a warning for each finding. May block.
  static FileSystemFindings examine(ServerSettings settings) {
    return new FileSystemFindings(
        FileSystemWarnings.log(directories(settings)).stream()
            .map(FileSystemFindings::finding)
            .toList());
  }

  private static Finding finding(FileSystemWarnings.Warning warning) {
    return new Finding(
        Severity.INFO,
        "FILE_SYSTEM_UNSUPPORTED",
        List.of(),
        0,
        List.of(),
        warning.what(),
        warning.advice());
  }

  private static List<Path> directories(ServerSettings settings) {
    Config store = settings.config().getConfig("floe.store");
    List<Path> directories = new ArrayList<>(List.of(settings.dataDir()));
    store.getStringList("dirs").forEach(name -> directories.add(Path.of(name)));
    if (!store.getString("journal-dir").isBlank()) {
      directories.add(Path.of(store.getString("journal-dir")));
    }
    return directories;
  }
}
