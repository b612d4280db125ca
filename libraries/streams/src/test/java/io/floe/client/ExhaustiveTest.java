package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.wire.Wire;
import io.floe.model.Exhaustive;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Every `instanceof` chain that ends in [Exhaustive#unhandled] covers its sealed type.
final class ExhaustiveTest {
  private static final String EXHAUSTIVE = Exhaustive.class.getName().replace('.', '/');

  @Test
  void modulesForJdk17HandleEverySubtype() throws Exception {
    List<String> missing = new ArrayList<>();
    for (Class<?> member : List.of(Exhaustive.class, Wire.class, ClientLog.class)) {
      Path module = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
      try (FileSystem jar = Files.isDirectory(module) ? null : FileSystems.newFileSystem(module);
          Stream<Path> files = Files.walk(jar == null ? module : jar.getPath("/"))) {
        List<Path> classes = files.filter(file -> file.toString().endsWith(".class")).toList();
        assertThat(classes).isNotEmpty();
        for (Path file : classes) {
          missing.addAll(missingCases(Files.readAllBytes(file)));
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void findsAMissingSubtype() throws Exception {
    try (var in = Incomplete.class.getResourceAsStream("ExhaustiveTest$Incomplete.class")) {
      assertThat(missingCases(in.readAllBytes())).singleElement().asString().endsWith("Assignment");
    }
  }

  static final class Incomplete {
    private Incomplete() {}

    static StartAt start(Subscription subscription) {
      if (subscription instanceof Subscription.Topics topics) {
        return topics.start();
      }
      throw Exhaustive.unhandled(Subscription.class, subscription);
    }
  }

  private static List<String> missingCases(byte[] classFile) throws ClassNotFoundException {
    ClassModel type = ClassFile.of().parse(classFile);
    List<String> missing = new ArrayList<>();
    for (MethodModel method : type.methods()) {
      Set<ClassDesc> tested = new HashSet<>();
      ClassDesc literal = null;
      for (CodeElement element : method.code().map(code -> code.elementList()).orElse(List.of())) {
        switch (element) {
          case TypeCheckInstruction check when check.opcode() == Opcode.INSTANCEOF ->
              tested.add(check.type().asSymbol());
          case ConstantInstruction constant when constant.constantValue() instanceof ClassDesc c ->
              literal = c;
          case InvokeInstruction call when call.owner().asInternalName().equals(EXHAUSTIVE) -> {
            for (Class<?> subtype : uncovered(load(Objects.requireNonNull(literal)), tested)) {
              missing.add(
                  "%s.%s lacks %s"
                      .formatted(type.thisClass().name(), method.methodName(), subtype.getName()));
            }
          }
          default -> {}
        }
      }
    }
    return missing;
  }

  private static List<Class<?>> uncovered(Class<?> type, Set<ClassDesc> tested) {
    if (tested.contains(type.describeConstable().orElseThrow())) {
      return List.of();
    }
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses())
            .flatMap(subtype -> uncovered(subtype, tested).stream())
            .toList()
        : List.of(type);
  }

  private static Class<?> load(ClassDesc type) throws ClassNotFoundException {
    String name = type.packageName() + "." + type.displayName();
    return Class.forName(name, false, ExhaustiveTest.class.getClassLoader());
  }
}
