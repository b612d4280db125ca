package io.floe.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// In this module, because it is the only one that has all cores.
final class CoreIsPureTest {
  private static final String[] PURE = {
    "io.floe.consensus..", "io.floe.model.share..", "io.floe.mirror.core.."
  };

  private static final JavaClasses CORES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.floe.consensus", "io.floe.model", "io.floe.mirror.core");

  @Test
  void coresKnowNoActorsFilesClocksThreadsDrawsOrLogs() {
    noClasses()
        .that()
        .resideInAnyPackage(PURE)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "org.apache.pekko..",
            "java.nio.file..",
            "java.nio.channels..",
            "java.net..",
            "java.time..",
            "java.util.concurrent..",
            "java.util.random..",
            "org.slf4j..",
            "java.util.logging..")
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.lang\\.(Thread|ThreadLocal|Process|Runtime)|java\\.util\\.(Random|Timer|Date)")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(Math.class, "random")
        .orShould()
        .callMethod(java.util.UUID.class, "randomUUID")
        .check(CORES);
  }

  @Test
  void coresDoNoInputOrOutput() {
    noClasses()
        .that()
        .resideInAnyPackage(PURE)
        .and()
        .doNotHaveSimpleName("LegacyMessages") // decompresses bytes in memory through a stream
        .should()
        .dependOnClassesThat()
        .resideInAPackage("java.io..")
        .check(CORES);
  }

  @Test
  void consensusSeesOnlyTheModel() {
    classes()
        .that()
        .resideInAPackage("io.floe.consensus..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "org.jspecify..",
            "org.pcollections..",
            "io.floe.model..",
            "io.floe.consensus..")
        .check(CORES);
  }
}
