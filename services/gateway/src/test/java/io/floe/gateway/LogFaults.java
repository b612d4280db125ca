package io.floe.gateway;

import io.floe.actors.log.LogService;
import io.floe.api.admin.Admin;
import io.floe.api.log.Log;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/// Replaces single methods of a [LogService], to make them throw, fail or answer late.
public final class LogFaults {
  /// Runs instead of a method.
  public interface Fault {
    /// Returns the result; `real` calls the method that is replaced.
    Object invoke(Callable<Object> real) throws Exception;
  }

  private final Map<String, Fault> faults = new ConcurrentHashMap<>();

  public void replace(String method, Fault fault) {
    faults.put(method, fault);
  }

  /// Makes a method throw as a class does that cannot be linked.
  public void breakLinkage(String method) {
    replace(
        method,
        _ -> {
          throw new NoClassDefFoundError("injected");
        });
  }

  public void clear() {
    faults.clear();
  }

  public LogService decorate(LogService log) {
    return decorate(LogService.class, log);
  }

  private <T> T decorate(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                Object result =
                    faults
                        .getOrDefault(method.getName(), Callable::call)
                        .invoke(() -> method.invoke(real, arguments));
                return switch (method.getName()) {
                  case "log" -> decorate(Log.class, (Log) result);
                  case "admin" -> decorate(Admin.class, (Admin) result);
                  default -> result;
                };
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
