package io.floe.multijvm;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.cli.process.Launcher;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Loads a container seccomp profile into the kernel through libseccomp, as runc does, and then
/// replaces itself with a command. Arguments: the profile, then the command.
///
/// Without a command it makes a few harmless system calls, before and after loading the profile,
/// and prints their error numbers.
@SuppressWarnings("restricted") // It exists to call native functions.
final class SeccompLauncher {
  private static final String LIBRARY = "libseccomp.so.2";

  // From seccomp.h.
  private static final int ACT_ALLOW = 0x7fff0000;
  private static final int ACT_ERRNO = 0x00050000;
  private static final int CMP_EQ = 4;
  private static final int CMP_MASKED_EQ = 7;
  private static final int UNKNOWN_SYSCALL = -1;
  private static final int COMPARISON_BYTES = 24;

  private static final int EEXIST = 17;
  private static final long CLONE_FS = 0x200;
  private static final long CLONE_NEWUSER = 0x10000000;
  private static final long AF_BEYOND_ALL = 1000;

  private final Arena arena = Arena.global();
  private final Linker linker = Linker.nativeLinker();
  private final SymbolLookup symbols =
      SymbolLookup.libraryLookup(LIBRARY, arena).or(linker.defaultLookup());

  private SeccompLauncher() {}

  static boolean isAvailable() {
    try (Arena arena = Arena.ofConfined()) {
      return SymbolLookup.libraryLookup(LIBRARY, arena).find("seccomp_load").isPresent();
    } catch (IllegalArgumentException missing) {
      return false;
    }
  }

  /// The command that runs `command` under `docker/seccomp.json`.
  static List<String> confining(List<String> command) {
    List<String> all = new ArrayList<>();
    all.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    all.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-XX:-UsePerfData"));
    all.addAll(List.of("-cp", System.getProperty("java.class.path")));
    all.add(SeccompLauncher.class.getName());
    all.add(Launcher.home().resolve("docker/seccomp.json").toString());
    all.addAll(command);
    return all;
  }

  public static void main(String[] args) throws Throwable {
    SeccompLauncher launcher = new SeccompLauncher();
    JsonNode profile = new ObjectMapper().readTree(new File(args[0]));
    if (args.length == 1) {
      launcher.probe("before");
      launcher.load(profile);
      launcher.probe("after");
    } else {
      launcher.load(profile);
      launcher.exec(List.of(args).subList(1, args.length));
    }
  }

  /// Confines the calling thread, and whatever it starts.
  private void load(JsonNode profile) throws Throwable {
    int defaultAction = action(profile.get("defaultAction"), profile.path("defaultErrnoRet"));
    Object filter = call(ADDRESS, "seccomp_init", defaultAction);
    for (JsonNode architecture : profile.get("architectures")) {
      String name = architecture.asText().replace("SCMP_ARCH_", "").toLowerCase(Locale.ROOT);
      Object token = call(JAVA_INT, "seccomp_arch_resolve_name", arena.allocateFrom(name));
      int result = (int) call(JAVA_INT, "seccomp_arch_add", filter, token);
      check(!token.equals(0) && (result == 0 || result == -EEXIST), "architecture " + name);
    }
    for (JsonNode rule : profile.get("syscalls")) {
      int action = action(rule.get("action"), rule.path("errnoRet"));
      JsonNode conditions = rule.path("args");
      for (JsonNode name : rule.get("names")) {
        int number = syscallNumber(name.asText());
        // Runtimes skip a name that they do not know. Among the allowed calls it is a misspelling.
        if (number != UNKNOWN_SYSCALL || action == ACT_ALLOW) {
          Object result =
              call(
                  JAVA_INT,
                  "seccomp_rule_add_array",
                  filter,
                  action,
                  number,
                  conditions.size(),
                  comparisons(conditions));
          check(number != UNKNOWN_SYSCALL && result.equals(0), "system call " + name);
        }
      }
    }
    check(call(JAVA_INT, "seccomp_load", filter).equals(0), "the filter");
  }

  private static int action(JsonNode name, JsonNode errno) {
    return switch (name.asText()) {
      case "SCMP_ACT_ALLOW" -> ACT_ALLOW;
      case "SCMP_ACT_ERRNO" -> ACT_ERRNO | errno.asInt(1);
      default -> throw new IllegalArgumentException("unsupported action " + name);
    };
  }

  /// An array of `struct scmp_arg_cmp`.
  private MemorySegment comparisons(JsonNode conditions) {
    MemorySegment array = arena.allocate((long) COMPARISON_BYTES * conditions.size(), Long.BYTES);
    long at = 0;
    for (JsonNode condition : conditions) {
      int operator =
          switch (condition.get("op").asText()) {
            case "SCMP_CMP_EQ" -> CMP_EQ;
            case "SCMP_CMP_MASKED_EQ" -> CMP_MASKED_EQ;
            default -> throw new IllegalArgumentException("unsupported condition " + condition);
          };
      array.set(JAVA_INT, at, condition.get("index").asInt());
      array.set(JAVA_INT, at + 4, operator);
      array.set(JAVA_LONG, at + 8, condition.get("value").asLong());
      array.set(JAVA_LONG, at + 16, condition.path("valueTwo").asLong());
      at += COMPARISON_BYTES;
    }
    return array;
  }

  private void exec(List<String> command) throws Throwable {
    MemorySegment arguments = arena.allocate(ADDRESS, command.size() + 1L);
    for (int i = 0; i < command.size(); i++) {
      arguments.setAtIndex(ADDRESS, i, arena.allocateFrom(command.get(i)));
    }
    call(JAVA_INT, "execvp", arguments.getAtIndex(ADDRESS, 0), arguments);
    throw new IllegalStateException("cannot run " + command);
  }

  /// Each call does nothing: it has no flags, or arguments that the kernel refuses.
  private void probe(String when) throws Throwable {
    System.out.printf(
        "%s: unshare=%d clone=%d clone3=%d socket=%d%n",
        when,
        errno("unshare", 0),
        errno("clone", CLONE_NEWUSER | CLONE_FS),
        errno("clone3", 0),
        errno("socket", AF_BEYOND_ALL));
  }

  private int errno(String name, long argument) throws Throwable {
    MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
    Object result =
        linker
            .downcallHandle(
                symbols.findOrThrow("syscall"),
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.captureCallState("errno"),
                Linker.Option.firstVariadicArg(1))
            .invokeWithArguments(state, (long) syscallNumber(name), argument, 0L, 0L);
    return result.equals(-1L) ? state.get(JAVA_INT, 0) : 0;
  }

  private int syscallNumber(String name) throws Throwable {
    return (int) call(JAVA_INT, "seccomp_syscall_resolve_name", arena.allocateFrom(name));
  }

  /// Calls a C function whose parameters are integers and pointers.
  private Object call(MemoryLayout result, String function, Object... arguments) throws Throwable {
    MemoryLayout[] parameters = new MemoryLayout[arguments.length];
    for (int i = 0; i < arguments.length; i++) {
      parameters[i] = arguments[i] instanceof Integer ? JAVA_INT : ADDRESS;
    }
    return linker
        .downcallHandle(symbols.findOrThrow(function), FunctionDescriptor.of(result, parameters))
        .invokeWithArguments(arguments);
  }

  private static void check(boolean isAccepted, String what) {
    if (!isAccepted) {
      throw new IllegalStateException("libseccomp refuses " + what);
    }
  }
}
