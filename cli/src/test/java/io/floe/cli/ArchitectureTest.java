package io.floe.cli;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.NodeSettings;
import io.floe.api.jobs.Jobs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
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
          entry("persistence", Set.of("streams")),
          entry(
              "actors",
              Set.of("api", "security", "consensus", "storage", "storage-io", "transport")),
          entry("gateway", Set.of("api", "security")),
          entry("streams", Set.of("api")),
          entry("admin-client", Set.of("api")),
          entry("mirror", Set.of("api", "admin-client")),
          entry("tables", Set.of("api", "schemas", "storage-io")),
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

  /// The modules that only clients run, and those with the threads of the disks and the network.
  private static final DescribedPredicate<JavaClass> MODULES_WITH_THREADS =
      areIn(
          "cli",
          "client",
          "streams",
          "admin-client",
          "embedded",
          "storage",
          "storage-io",
          "transport");

  /// The other classes that may create threads, and why their work is not among the node's [Jobs].
  /// Kafka's coordinators and clients create theirs in Kafka's code, which is not checked.
  private static final Map<String, String> THREAD_OWNERS =
      Map.ofEntries(
          entry("io.floe.api.jobs.Jobs", "runs the jobs"),
          entry("io.floe.actors.node.NodeStart", "creates the node's Jobs"),
          entry("io.floe.actors.node.NodeStop", "closes the listeners, which may outlast the jobs"),
          entry("io.floe.actors.node.ClusterTls", "also runs in applications that have no node"),
          entry("io.floe.security.tls.ReloadingTls", "the HTTP listener outlives a node"),
          entry("io.floe.journal.FloeSnapshotStore", "a Pekko plugin, also used without a node"),
          entry("io.floe.gateway.network.Acceptor", "socket server"),
          entry("io.floe.gateway.network.NetworkThread", "socket server"),
          entry("io.floe.gateway.walrus.WalrusGateway", "socket server"),
          entry("io.floe.server.listener.NativeServer", "socket server"),
          entry("io.floe.server.listener.ServerConnection", "socket server"),
          entry("io.floe.http.HttpServer", "socket server, which outlives a node"),
          entry("io.floe.http.listener.Dispatcher", "socket server, which outlives a node"),
          entry("io.floe.gateway.kafka.KafkaRequests", "a job would cost each fetch a thread"),
          entry("io.floe.s3.WatchedHttpClient", "commands also use S3 without a node"));

  private static final List<String> THREAD_SOURCES =
      List.of(
          "java.lang.Thread.(<init>|ofPlatform|ofVirtual|startVirtualThread)",
          "java.util.Timer.<init>",
          "java.util.concurrent.Executors..*",
          "java.util.concurrent.(.*Executor|ForkJoinPool).(<init>|commonPool)",
          "java.util.concurrent.CompletableFuture.delayedExecutor",
          Jobs.class.getName() + ".<init>");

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
  void onlyTheTablesModuleUsesIcebergAndParquet() {
    Stream.of("org.apache.iceberg..", "org.apache.parquet..")
        .forEach(library -> onlyUsedBy(library, "tables"));
  }

  /// Its jars come without their dependencies, only for Parquet to link against.
  @Test
  void noModuleUsesHadoop() {
    onlyUsedBy("org.apache.hadoop..");
  }

  @Test
  void onlyTheHttpModuleUsesJetty() {
    onlyUsedBy("org.eclipse.jetty..", "http");
  }

  @Test
  void coresStorageAndTheApiAreFreeOfPekko() {
    onlyUsedBy("org.apache.pekko..", "journal", "actors", "streams", "client", "persistence");
  }

  /// As a stream, because an ArchUnit rule takes seconds to describe every dependency.
  ///
  /// @param library a package followed by two dots, which stand for its subpackages
  private static void onlyUsedBy(String library, String... modules) {
    String prefix = library.substring(0, library.length() - 1);
    Stream<Dependency> uses =
        FLOE.stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(
                use -> use.getTargetClass().getBaseComponentType().getName().startsWith(prefix));
    DescribedPredicate<JavaClass> allowed = areIn(modules);

    assertThat(uses.filter(use -> !allowed.test(use.getOriginClass())))
        .map(Dependency::getDescription)
        .isEmpty();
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

  /// Work that blocks is a job, so that closing a node ends it and waits for it (ADR 64).
  @Test
  void onlyTheirOwnersCreateThreads() {
    Map<String, String> creators = new TreeMap<>();
    for (JavaClass type :
        FLOE.that(
            DescribedPredicate.not(
                areIn("test-support", "test-cluster").or(MODULES_WITH_THREADS)))) {
      for (JavaCodeUnitAccess<?> access : type.getCodeUnitAccessesFromSelf()) {
        if (createsThreads(access.getTarget())) {
          creators.put(type.getName().replaceFirst("\\$.*", ""), access.getDescription());
        }
      }
    }

    assertThat(creators.keySet())
        .as("owners that still create threads")
        .containsAll(THREAD_OWNERS.keySet());
    creators.keySet().removeAll(THREAD_OWNERS.keySet());
    assertThat(creators.values()).as("work that should use the node's Jobs").isEmpty();
  }

  /// By name, because the JDK's classes are not resolved.
  private static boolean createsThreads(CodeUnitAccessTarget target) {
    String member = target.getOwner().getName() + "." + target.getName();
    boolean hasExecutor =
        target.getRawParameterTypes().stream()
            .anyMatch(type -> type.isEquivalentTo(Executor.class));
    return THREAD_SOURCES.stream().anyMatch(member::matches)
        || (member.matches("java.util.concurrent.Complet.*Async") && !hasExecutor);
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
