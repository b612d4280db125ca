package io.floe.cli;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.NodeSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The dependency rules of ARCHITECTURE.md, for every shipped module. Maven's dependencies are
/// transitive, so they alone do not enforce them.
final class ArchitectureTest {
  /// The modules whose classes each module may use, besides its own and `model`.
  private static final Map<String, Set<String>> ALLOWED =
      Map.ofEntries(
          entry("model", Set.of()),
          entry("api", Set.of()),
          entry("security", Set.of("api")),
          entry("consensus", Set.of()),
          entry("transport", Set.of()),
          entry("storage-io", Set.of()),
          entry("storage", Set.of("storage-io")),
          entry("s3", Set.of("storage-io")),
          entry("schemas", Set.of()),
          entry("journal", Set.of("storage", "storage-io")),
          entry("embedded", Set.of("storage", "storage-io")),
          entry(
              "actors",
              Set.of("api", "security", "consensus", "storage", "storage-io", "transport")),
          entry("gateway", Set.of("api", "security")),
          entry("streams", Set.of("api")),
          entry("admin-client", Set.of("api")),
          entry("mirror", Set.of("api", "admin-client")),
          entry("http", Set.of("api", "security", "schemas")),
          entry("server", Set.of("api", "security", "actors")),
          entry("client", Set.of("api", "actors", "server", "streams")),
          entry(
              "cli",
              Set.of(
                  "api",
                  "security",
                  "actors",
                  "server",
                  "admin-client",
                  "http",
                  "schemas",
                  "storage")));

  private static final Pattern LOCATION =
      Pattern.compile(".*/([a-z0-9-]+)/target/(classes/|floe-).*");

  private static final JavaClasses FLOE =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.floe");

  private static String moduleOf(JavaClass type) {
    Matcher location =
        LOCATION.matcher(type.getSource().map(source -> source.getUri().toString()).orElse(""));
    return location.matches() ? location.group(1) : "unknown";
  }

  private static DescribedPredicate<JavaClass> areIn(String... modules) {
    List<String> names = List.of(modules);
    return DescribedPredicate.describe("are in " + names, type -> names.contains(moduleOf(type)));
  }

  static Stream<String> modules() {
    return ALLOWED.keySet().stream().sorted();
  }

  @Test
  void everyModuleHasRules() {
    assertThat(FLOE.stream().map(ArchitectureTest::moduleOf).distinct())
        .filteredOn(module -> !Set.of("test-support", "test-cluster").contains(module))
        .containsExactlyInAnyOrderElementsOf(ALLOWED.keySet());
  }

  @ParameterizedTest
  @MethodSource("modules")
  void usesOnlyAllowedModules(String module) {
    Stream<Dependency> dependencies =
        FLOE.that(areIn(module)).stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream());

    assertThat(dependencies.filter(each -> !isAllowed(module, each.getTargetClass())))
        .map(Dependency::getDescription)
        .isEmpty();
  }

  private static boolean isAllowed(String module, JavaClass used) {
    if (!used.getBaseComponentType().getName().startsWith("io.floe.")) {
      return true;
    }
    String target = moduleOf(used.getBaseComponentType());
    return target.equals(module) || target.equals("model") || ALLOWED.get(module).contains(target);
  }

  /// Module by module, because offered types keep their package when they change module. Cycles
  /// between modules are impossible.
  @ParameterizedTest
  @MethodSource("modules")
  void hasNoPackageCycles(String module) {
    slices().matching("io.floe.(**)").should().beFreeOfCycles().check(FLOE.that(areIn(module)));
  }

  @Test
  void onlyTheGatewayTheAdminClientAndTheMirrorUseKafka() {
    onlyUsedBy("org.apache.kafka..", "gateway", "admin-client", "mirror");
  }

  @Test
  void onlyTheTransportUsesAeron() {
    onlyUsedBy("io.aeron..", "transport");
  }

  @Test
  void onlyTheS3ModuleUsesTheAwsSdk() {
    onlyUsedBy("software.amazon..", "s3");
  }

  @Test
  void onlyTheSchemasModuleUsesTheFormatsLibraries() {
    Stream.of("org.apache.avro..", "com.google.protobuf..", "com.squareup..", "com.networknt..")
        .forEach(library -> onlyUsedBy(library, "schemas"));
  }

  @Test
  void onlyTheHttpModuleUsesJetty() {
    onlyUsedBy("org.eclipse.jetty..", "http");
  }

  @Test
  void coresStorageAndTheApiAreFreeOfPekko() {
    onlyUsedBy("org.apache.pekko..", "journal", "actors", "streams", "client");
  }

  private static void onlyUsedBy(String library, String... modules) {
    noClasses()
        .that(DescribedPredicate.not(areIn(modules)))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(FLOE);
  }

  @Test
  void onlyTheServerAssemblesANode() {
    noClasses()
        .that(DescribedPredicate.not(areIn("server")))
        .should()
        .callMethod(FloeNode.class, "start", NodeSettings.class)
        .check(FLOE);
  }

  @Test
  void frontEndsUseNothingOfTheActorsButTheNode() {
    noClasses()
        .that(areIn("server", "client", "cli"))
        .should()
        .dependOnClassesThat(areIn("actors").and(resideOutsideOfPackage("io.floe.actors.node")))
        .check(FLOE);
  }

  /// A message says what happened. One that only carries code hides the actor's protocol.
  @Test
  void noActorMessageIsJustARunnable() {
    assertThat(FLOE.that(areIn("actors")))
        .filteredOn(type -> type.isRecord() && type.getFields().size() == 1)
        .filteredOn(
            type -> type.getFields().iterator().next().getRawType().isEquivalentTo(Runnable.class))
        .map(JavaClass::getName)
        .isEmpty();
  }
}
