package io.floe.compatibility;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Interfaces;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// The class files of the offered Java API, reduced to their public and protected signatures.
final class OfferedApi {
  /// Programs only pass this type around; its members are internal.
  private static final String HANDLE = "io/floe/actors/log/LogService";

  /// The offered types, by the artifact that must bring them. `floe-gateway` has none: it adds
  /// consumer groups and the Kafka listener to an `EmbeddedFloe`.
  private static final Map<String, List<String>> TYPES =
      Map.of(
          "floe-streams",
          List.of("io/floe/client/[^/]+"),
          "floe-client",
          List.of(
              "io/floe/client/[^/]+",
              "io/floe/client/(embedded|testkit)/[^/]+",
              "io/floe/actors/node/(FloeNode|NodeSettings|HostPort|QuorumDowningProvider)(\\$.+)?",
              "io/floe/actors/node/(NodeStartException|NodeRejoinException)",
              "io/floe/model/(NodeId|batch/Compression)",
              HANDLE),
          "floe-gateway",
          List.of(),
          "floe-embedded",
          List.of("io/floe/embedded/[^/]+"),
          "floe-persistence",
          List.of("io/floe/persistence/(Scala)?ClusterReadJournal"),
          "floe-journal",
          List.of("io/floe/journal/(FloeJournal|FloeSnapshotStore)"));

  private static final ClassFile CLASS_FILES =
      ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);

  private OfferedApi() {}

  /// Class files by their internal names.
  static SortedMap<String, byte[]> of(Path checkout) throws IOException {
    ArtifactClassPath classPaths = new ArtifactClassPath(checkout);
    SortedMap<String, byte[]> classes = new TreeMap<>();
    for (Map.Entry<String, List<String>> artifact : TYPES.entrySet()) {
      Set<Path> classPath = classPaths.of(artifact.getKey());
      Pattern offered = Pattern.compile("(" + String.join("|", artifact.getValue()) + ")\\.class");
      for (Path directory : classPath) {
        try (Stream<Path> files = Files.walk(directory)) {
          for (Path file : files.toList()) {
            if (offered.matcher(directory.relativize(file).toString()).matches()) {
              if (isAccessible(file)) {
                add(CLASS_FILES.parse(file), classPath, classes);
              }
            }
          }
        }
      }
    }
    return classes;
  }

  /// Whether the class and the classes that enclose it are public.
  private static boolean isAccessible(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    int dollar = name.lastIndexOf('$');
    return isVisible(CLASS_FILES.parse(file).flags().flagsMask())
        && (dollar < 0 || isAccessible(file.resolveSibling(name.substring(0, dollar) + ".class")));
  }

  /// Adds Floe's own supertypes too, since the type inherits their members.
  private static void add(ClassModel type, Set<Path> classPath, Map<String, byte[]> classes)
      throws IOException {
    byte[] signatures = signatures(type);
    classes.put(type.thisClass().asInternalName(), signatures);
    List<ClassEntry> supertypes = new ArrayList<>(CLASS_FILES.parse(signatures).interfaces());
    type.superclass().ifPresent(supertypes::add);
    for (ClassEntry supertype : supertypes) {
      for (Path directory : classPath) {
        Path file = directory.resolve(supertype.asInternalName() + ".class");
        if (Files.exists(file)) {
          add(CLASS_FILES.parse(file), classPath, classes);
        }
      }
    }
  }

  private static byte[] signatures(ClassModel type) {
    boolean isHandle = type.thisClass().asInternalName().equals(HANDLE);
    ClassTransform members =
        ClassTransform.dropping(
            element ->
                switch (element) {
                  case MethodModel method -> isHandle || !isVisible(method.flags().flagsMask());
                  case FieldModel field -> isHandle || !isVisible(field.flags().flagsMask());
                  case Interfaces _, InnerClassesAttribute _ -> isHandle;
                  case SourceFileAttribute _, NestMembersAttribute _ -> true;
                  default -> false;
                });
    ClassTransform bodies =
        ClassTransform.transformingMethods(MethodTransform.dropping(CodeModel.class::isInstance));
    return CLASS_FILES.transformClass(type, members.andThen(bodies));
  }

  private static boolean isVisible(int flags) {
    return (flags & (ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)) != 0;
  }

  static Path writeJar(SortedMap<String, byte[]> classes, Path jar) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (Map.Entry<String, byte[]> type : classes.entrySet()) {
        ZipEntry entry = new ZipEntry(type.getKey() + ".class");
        entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
        out.putNextEntry(entry);
        out.write(type.getValue());
      }
    }
    return jar;
  }
}
