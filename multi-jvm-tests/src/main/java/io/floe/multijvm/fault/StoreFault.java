package io.floe.multijvm.fault;

import io.floe.testsupport.objects.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.IntConsumer;

/// The object store fails, for all nodes. Proof: its proxy counts the requests that suffered.
final class StoreFault implements BackgroundFault {
  /// So long that requests arrive after the fault has ended, and after their node has died.
  private static final int DELAY_MILLIS = 3_000;

  /// A node checks an idle store every 30 s.
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(45);

  private final FaultProxy proxy;
  private final String description;
  private final IntConsumer setting;
  private final int value;
  private Witness witness = () -> new Proof(false, "it was not injected");

  /// @param setting of the proxy, which 0 turns off
  private StoreFault(FaultProxy proxy, String description, IntConsumer setting, int value) {
    this.proxy = proxy;
    this.description = description;
    this.setting = setting;
    this.value = value;
  }

  static StoreFault refusing(FaultProxy proxy) {
    return new StoreFault(proxy, "refuses requests", proxy::refuse, Integer.MAX_VALUE);
  }

  static StoreFault slow(FaultProxy proxy) {
    return new StoreFault(proxy, "is slow", proxy::delayEach, DELAY_MILLIS);
  }

  static StoreFault truncating(FaultProxy proxy) {
    return new StoreFault(proxy, "truncates responses", proxy::truncate, Integer.MAX_VALUE);
  }

  static StoreFault losingResponses(FaultProxy proxy) {
    return new StoreFault(proxy, "loses responses", proxy::loseResponses, Integer.MAX_VALUE);
  }

  @Override
  public String describe() {
    return "the object store " + description;
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of();
  }

  @Override
  public void inject() throws IOException {
    witness = watch();
    setting.accept(value);
  }

  @Override
  public Witness watch() throws IOException {
    return Witness.counting(proxy::affected, "requests to the object store suffered");
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    Proof proof = witness.await(REQUEST_LIMIT);
    setting.accept(0);
    return proof;
  }
}
