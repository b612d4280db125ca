package io.floe.gateway;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import org.junit.jupiter.api.Test;

/// Rules inside the gateway. The rules between modules are checked in `cli`.
final class ArchitectureTest {

  private static final JavaClasses FLOE =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.floe.gateway", "io.floe.adminclient");

  @Test
  void onlyTheErrorTableRequestsAndGroupsKnowErrorCodes() {
    noClasses()
        .that()
        .resideInAPackage("io.floe.gateway..")
        .and()
        .resideOutsideOfPackages("io.floe.gateway.kafka..", "io.floe.gateway.group..")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("org.apache.kafka.common.protocol.Errors")
        .check(FLOE);
  }

  /// What a callback or a pooled task throws is lost, and the request's response with it. `Call`
  /// has a guarded form of each of these methods.
  @Test
  void requestHandlersContinueOnlyThroughTheirCall() {
    noClasses()
        .that()
        .haveNameMatching("io\\.floe\\.gateway\\.kafka\\.(\\w+\\.)?\\w+Requests(\\$.*)?")
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "a method that runs an unguarded continuation",
                call ->
                    call.getTarget()
                        .getFullName()
                        .matches(
                            "(java\\.util\\.concurrent\\.\\w+|[\\w.]+\\.Exchange)\\."
                                + "(execute|submit|whenFirst|onDeadline"
                                + "|(whenComplete|thenAccept|thenRun)(Async)?)\\(.*")))
        .check(FLOE);
  }

  @Test
  void toolsShowNoKafkaTypes() {
    ArchRuleDefinition.classes()
        .that()
        .resideInAnyPackage("io.floe.adminclient..", "io.floe.gateway")
        .and()
        .arePublic()
        .should(showNoKafkaTypes())
        .check(FLOE);
  }

  private static ArchCondition<JavaClass> showNoKafkaTypes() {
    return new ArchCondition<>("show no Kafka types in public members") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (JavaMember member : type.getMembers()) {
          if (member.getModifiers().contains(JavaModifier.PUBLIC)
              && member.getDescription().contains("org.apache.kafka")) {
            events.add(SimpleConditionEvent.violated(member, member.getDescription()));
          }
        }
      }
    };
  }
}
