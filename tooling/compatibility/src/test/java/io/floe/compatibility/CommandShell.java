package io.floe.compatibility;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs many `floe` commands in one child JVM, which saves a JVM start for each. They cannot run in
/// the test's JVM because they write to file descriptor 1.
final class CommandShell implements AutoCloseable {
  private static final String EXIT = "\0exit ";

  record Result(int exitCode, List<String> output) {}

  private final FloeProcess process;

  CommandShell() throws IOException {
    process = FloeProcess.start(CommandShell.class.getName(), List.of(), Map.of());
  }

  Result run(List<String> arguments) throws Exception {
    process.input().append(String.join("\t", arguments)).append('\n').flush();
    List<String> output = new ArrayList<>();
    for (String line = process.readLine(); line != null; line = process.readLine()) {
      if (line.startsWith(EXIT)) {
        return new Result(Integer.parseInt(line.substring(EXIT.length())), output);
      }
      output.add(line);
    }
    throw new AssertionError("the JVM ended during " + arguments + "\n" + process.errors());
  }

  /// Runs a command that must succeed, and returns its standard output.
  List<String> runOrFail(List<String> arguments) throws Exception {
    Result result = run(arguments);
    if (result.exitCode() != 0) {
      throw new AssertionError("floe " + arguments + " failed:\n" + process.errors());
    }
    return result.output();
  }

  @Override
  public void close() throws IOException {
    process.close();
  }

  /// The child. `Floe.execute` is `Floe.main` without the `System.exit`.
  public static void main(String[] unused) throws IOException, ReflectiveOperationException {
    Method execute = Class.forName(FloeProcess.MAIN).getDeclaredMethod("execute", String[].class);
    execute.setAccessible(true);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Object exitCode = execute.invoke(null, (Object) line.split("\t", -1));
      System.out.println(EXIT + exitCode);
      System.out.flush();
    }
    System.exit(0);
  }
}
