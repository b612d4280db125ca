package io.floe.model;

/// Ends an `instanceof` chain that must cover a sealed type, in the modules that compile for JDK 17
/// and therefore have no pattern switch.
///
/// `ExhaustiveTest` in `streams` does the compiler's check: a method that calls [#unhandled] must
/// test for every permitted subtype.
public final class Exhaustive {
  private Exhaustive() {}

  /// The exception to throw after the last case.
  ///
  /// @param sealedType a class literal
  public static <T> IllegalStateException unhandled(Class<T> sealedType, T value) {
    return new IllegalStateException("unhandled " + sealedType.getName() + ": " + value);
  }
}
