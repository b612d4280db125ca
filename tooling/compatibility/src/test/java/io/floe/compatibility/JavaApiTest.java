package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiSemanticVersionLevel;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodSignature;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.ExceptionsAttribute;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Programs written against a release still link and compile, and the check notices when not.
final class JavaApiTest {
  private static final String LOG = "io/floe/embedded/EmbeddedLog";

  /// japicmp takes these for compatible, but they stop callers from compiling.
  private static final List<JApiCompatibilityChangeType> SOURCE_BREAKS =
      List.of(
          JApiCompatibilityChangeType.CLASS_GENERIC_TEMPLATE_GENERICS_CHANGED,
          JApiCompatibilityChangeType.METHOD_RETURN_TYPE_GENERICS_CHANGED,
          JApiCompatibilityChangeType.METHOD_PARAMETER_GENERICS_CHANGED,
          JApiCompatibilityChangeType.FIELD_GENERICS_CHANGED);

  private static final SortedMap<String, byte[]> TODAY = new TreeMap<>();

  @TempDir private Path directory;

  @BeforeAll
  static void readTodaysApi() throws IOException {
    TODAY.putAll(OfferedApi.of(Release.CHECKOUT));
  }

  @ParameterizedTest
  @MethodSource(Release.WITH_INTERFACES)
  void isBinaryAndSourceCompatible(Release release) throws IOException {
    Path today = OfferedApi.writeJar(TODAY, directory.resolve("today.jar"));

    assertThat(breaks(release.file(RecordRelease.JAVA_API), today)).isEmpty();
  }

  /// A record pattern names every component, so a new one stops it from compiling.
  @ParameterizedTest
  @MethodSource(Release.WITH_INTERFACES)
  void recordsKeepTheirComponents(Release release) throws IOException {
    Map<String, List<String>> released = new TreeMap<>();
    try (ZipFile jar = new ZipFile(release.file(RecordRelease.JAVA_API).toFile())) {
      for (ZipEntry entry : jar.stream().toList()) {
        released.putAll(components(jar.getInputStream(entry).readAllBytes()));
      }
    }
    Map<String, List<String>> today = new TreeMap<>();
    TODAY.values().forEach(type -> today.putAll(components(type)));

    assertThat(released).containsKey("io/floe/client/ClientSettings");
    assertThat(today).containsAllEntriesOf(released);
  }

  private static Map<String, List<String>> components(byte[] classFile) {
    ClassModel type = ClassFile.of().parse(classFile);
    return type.findAttribute(Attributes.record())
        .map(record -> record.components().stream().map(each -> each.name().stringValue()).toList())
        .map(names -> Map.of(type.thisClass().asInternalName(), names))
        .orElse(Map.of());
  }

  @Test
  void catchesARemovedClass() throws IOException {
    assertThat(breaksAfter(classes -> classes.remove(LOG)))
        .contains("REMOVED CLASS", "EmbeddedLog");
  }

  @Test
  void catchesARemovedMethod() throws IOException {
    ClassTransform change =
        ClassTransform.dropping(
            element -> element instanceof MethodModel method && isTopics(method));

    assertThat(breaksAfter(LOG, change)).contains("REMOVED METHOD", "topics()");
  }

  @Test
  void catchesANewCheckedException() throws IOException {
    ExceptionsAttribute thrown = ExceptionsAttribute.ofSymbols(ClassDesc.of("java.io.IOException"));
    ClassTransform change =
        ClassTransform.transformingMethods(
            JavaApiTest::isTopics, MethodTransform.endHandler(method -> method.with(thrown)));

    assertThat(breaksAfter(LOG, change)).contains("topics()", "IOException");
  }

  @Test
  void catchesAChangedTypeArgument() throws IOException {
    SignatureAttribute signature =
        SignatureAttribute.of(MethodSignature.parseFrom("()Ljava/util/List<Ljava/lang/Long;>;"));
    ClassTransform change =
        ClassTransform.transformingMethods(
            JavaApiTest::isTopics,
            (method, element) ->
                method.with(element instanceof SignatureAttribute ? signature : element));

    assertThat(breaksAfter(LOG, change)).contains("topics()");
  }

  @Test
  void catchesANewAbstractMethodInAnInterfaceThatProgramsImplement() throws IOException {
    ClassTransform change = addMethod(ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT);

    assertThat(breaksAfter("io/floe/client/Serializer", change)).contains("added()");
  }

  @Test
  void allowsANewMethod() throws IOException {
    assertThat(breaksAfter(LOG, addMethod(ClassFile.ACC_PUBLIC))).isEmpty();
  }

  @Test
  void seesOnlyModulesThatAnArtifactsUsersCompileAgainst() throws IOException {
    List<String> names = List.of("top", "direct", "transitive", "optional", "runtime", "test");
    Files.writeString(
        directory.resolve("pom.xml"),
        "<project><modules><module>%s</module></modules></project>"
            .formatted(String.join("</module><module>", names)));
    for (String name : names) {
      writeModule(name, "");
    }
    writeModule(
        "top",
        """
        <dependency><artifactId>direct</artifactId></dependency>
        <dependency><artifactId>optional</artifactId><optional>true</optional></dependency>
        <dependency><artifactId>runtime</artifactId><scope>runtime</scope></dependency>
        <dependency><artifactId>test</artifactId><scope>test</scope></dependency>
        """);
    writeModule("direct", "<dependency><artifactId>transitive</artifactId></dependency>");
    ArtifactClassPath classPaths = new ArtifactClassPath(directory);

    assertThat(classPaths.of("top"))
        .map(classes -> directory.relativize(classes).getName(0).toString())
        .containsExactly("top", "direct", "transitive");
    assertThatThrownBy(() -> classPaths.of("renamed")).hasMessageContaining("renamed");
  }

  private void writeModule(String name, String dependencies) throws IOException {
    Files.writeString(
        Files.createDirectories(directory.resolve(name)).resolve("pom.xml"),
        "<project><artifactId>%s</artifactId><dependencies>%s</dependencies></project>"
            .formatted(name, dependencies));
  }

  private static boolean isTopics(MethodModel method) {
    return method.methodName().equalsString("topics");
  }

  private static ClassTransform addMethod(int flags) {
    return ClassTransform.endHandler(
        type -> type.withMethod("added", ConstantDescs.MTD_void, flags, _ -> {}));
  }

  private String breaksAfter(String type, ClassTransform change) throws IOException {
    ClassFile files = ClassFile.of();
    return breaksAfter(
        classes ->
            classes.computeIfPresent(
                type, (_, bytes) -> files.transformClass(files.parse(bytes), change)));
  }

  private String breaksAfter(Consumer<SortedMap<String, byte[]>> change) throws IOException {
    SortedMap<String, byte[]> changed = new TreeMap<>(TODAY);
    change.accept(changed);
    return breaks(
        OfferedApi.writeJar(TODAY, directory.resolve("before.jar")),
        OfferedApi.writeJar(changed, directory.resolve("after.jar")));
  }

  /// japicmp's report of the incompatible classes; empty when there are none.
  private static String breaks(Path before, Path after) {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setNoAnnotations(true);
    for (JApiCompatibilityChangeType type : SOURCE_BREAKS) {
      options.addOverrideCompatibilityChange(
          new JarArchiveComparatorOptions.OverrideCompatibilityChange(
              type, true, false, JApiSemanticVersionLevel.MAJOR));
    }
    List<JApiClass> broken =
        new ArrayList<>(
            new JarArchiveComparator(options)
                .compare(
                    new JApiCmpArchive(before.toFile(), "before"),
                    new JApiCmpArchive(after.toFile(), "after")));
    broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
    if (broken.isEmpty()) {
      return "";
    }
    Options report = Options.newDefault();
    report.setOutputOnlyModifications(true);
    return new StdoutOutputGenerator(report, broken).generate();
  }
}
