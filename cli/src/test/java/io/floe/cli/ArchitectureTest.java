package io.floe.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// The rule of the gateway's `ArchitectureTest`, for the modules that it cannot see: this one has
/// all of a node and of the client on its class path.
final class ArchitectureTest {
  @Test
  void onlyTheGatewayUsesKafkaClasses() {
    JavaClasses floe =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.floe");
    assertThat(floe.contain(Floe.class)).isTrue();
    assertThat(floe.contain("io.floe.client.Consumer")).isTrue();
    noClasses()
        .that()
        .resideOutsideOfPackages("io.floe.gateway..", "io.floe.adminclient..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.kafka..")
        .check(floe);
  }
}
