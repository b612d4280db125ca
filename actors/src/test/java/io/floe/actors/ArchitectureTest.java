package io.floe.actors;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.floe.actors", "io.floe.journal");

  /// Actors of which a failover starts thousands. Naming the context's log walks the stack.
  private static final String WITH_STATIC_LOG =
      ".*\\.(PartitionRouter|SegmentWriter|SegmentReplica)(\\$.*)?";

  /// What it says when an event arrives may be older than the event: see `ClusterMembers`.
  @Test
  void nobodyAsksPekkoForTheStateOfItsCluster() {
    noClasses()
        .that()
        .resideInAPackage("io.floe.actors..")
        .and()
        .doNotHaveSimpleName("NativeRole") // looks when it is asked
        .and()
        .doNotHaveSimpleName("FloeNode") // asked again and again
        .and()
        .doNotHaveSimpleName("MovedPeers") // polls every second
        .and()
        .doNotHaveSimpleName("RestoredLinks") // polls too
        .should()
        .callMethod(Cluster.class, "state")
        .check(CLASSES);
  }

  /// Otherwise Pekko names the log after the first class on the stack when it is first used. With a
  /// timer that is one of its own, whose level hides what the actor says.
  @Test
  void actorsNameTheirLog() {
    classes()
        .that()
        .areAssignableTo(AbstractMatchingBehavior.class)
        .and()
        .haveNameNotMatching(WITH_STATIC_LOG)
        .should()
        .callMethod(ActorContext.class, "setLoggerName", Class.class)
        .check(CLASSES);
    noClasses()
        .that()
        .haveNameMatching(WITH_STATIC_LOG)
        .should()
        .callMethod(ActorContext.class, "getLog")
        .check(CLASSES);
  }
}
