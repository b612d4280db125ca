package io.floe.multijvm;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Copies one partition to a topic exactly once with librdkafka, the library that kcat brings: kcat
/// itself cannot commit offsets in a transaction. It aborts every third transaction, and exits at
/// any error, for the test to start it again.
///
/// Arguments: bootstrap servers, transactional id (also the group), input topic, input partition,
/// output topic. It runs until it is killed.
@SuppressWarnings("restricted") // Calls the library.
final class LibrdkafkaCopier {
  private static final int TRANSACTION_RECORDS = 10;
  private static final int TIMEOUT_MILLIS = 60_000;

  // From rdkafka.h: constants, and offsets in rd_kafka_message_t on a 64-bit machine.
  private static final int PRODUCER = 0;
  private static final int CONSUMER = 1;
  private static final int ANY_PARTITION = -1;
  private static final int COPY_PAYLOAD = 2;
  private static final int MESSAGE_PAYLOAD = 24;
  private static final int MESSAGE_LENGTH = 32;
  private static final int MESSAGE_BYTES = 72;

  private static final Arena MEMORY = Arena.global();
  private static final SymbolLookup LIBRARY = SymbolLookup.libraryLookup("librdkafka.so.1", MEMORY);
  private static final Map<String, MethodHandle> FUNCTIONS = new HashMap<>();

  private LibrdkafkaCopier() {}

  public static void main(String[] arguments) throws Throwable {
    String servers = "bootstrap.servers=" + arguments[0];
    MemorySegment producer =
        client(
            PRODUCER,
            servers,
            "transactional.id=" + arguments[1],
            "sticky.partitioning.linger.ms=0");
    MemorySegment consumer =
        client(
            CONSUMER,
            servers,
            "group.id=" + arguments[1],
            "enable.auto.commit=false",
            "auto.offset.reset=earliest",
            "fetch.wait.max.ms=10");
    MemorySegment output = pointer("topic_new", producer, arguments[4], MemorySegment.NULL);
    MemorySegment group = pointer("consumer_group_metadata", consumer);
    require("init_transactions", producer, TIMEOUT_MILLIS);
    assign(consumer, arguments);
    for (int number = 1; true; number++) {
      require("begin_transaction", producer);
      for (int copied = 0; copied < TRANSACTION_RECORDS; ) {
        copied += copyOne(consumer, output) ? 1 : 0;
      }
      MemorySegment positions = partition(arguments);
      succeed("position", consumer, positions);
      require("send_offsets_to_transaction", producer, positions, group, TIMEOUT_MILLIS);
      if (number % 3 == 0) {
        succeed("flush", producer, TIMEOUT_MILLIS);
        require("abort_transaction", producer, TIMEOUT_MILLIS);
        assign(consumer, arguments);
      } else {
        require("commit_transaction", producer, TIMEOUT_MILLIS);
      }
    }
  }

  private static boolean copyOne(MemorySegment consumer, MemorySegment output) throws Throwable {
    MemorySegment found = pointer("consumer_poll", consumer, 1000);
    if (found.address() == 0) {
      return false;
    }
    MemorySegment message = found.reinterpret(MESSAGE_BYTES);
    boolean isRecord = message.get(JAVA_INT, 0) == 0;
    if (isRecord) {
      succeed(
          "produce",
          output,
          ANY_PARTITION,
          COPY_PAYLOAD,
          message.get(ADDRESS, MESSAGE_PAYLOAD),
          message.get(JAVA_LONG, MESSAGE_LENGTH),
          MemorySegment.NULL,
          0L,
          MemorySegment.NULL);
    }
    call(null, "message_destroy", message);
    return isRecord;
  }

  /// Goes to the group's committed offset.
  private static void assign(MemorySegment consumer, String[] arguments) throws Throwable {
    succeed("assign", consumer, partition(arguments));
  }

  private static MemorySegment partition(String[] arguments) throws Throwable {
    MemorySegment list = pointer("topic_partition_list_new", 1);
    pointer("topic_partition_list_add", list, arguments[2], Integer.valueOf(arguments[3]));
    return list;
  }

  private static MemorySegment client(int type, String... settings) throws Throwable {
    MemorySegment config = pointer("conf_new");
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      succeed("conf_set", config, parts[0], parts[1], MemorySegment.NULL, 0L);
    }
    return pointer("new", type, config, MemorySegment.NULL, 0L);
  }

  /// Calls a function that returns an error object, again while that is retriable.
  private static void require(String name, Object... arguments) throws Throwable {
    while (true) {
      MemorySegment error = pointer(name, arguments);
      if (error.address() == 0) {
        return;
      }
      if (call(JAVA_INT, "error_is_retriable", error).equals(0)) {
        throw new IllegalStateException(
            name + ": " + pointer("error_string", error).reinterpret(Long.MAX_VALUE).getString(0));
      }
    }
  }

  private static void succeed(String name, Object... arguments) throws Throwable {
    Object code = call(JAVA_INT, name, arguments);
    if (!code.equals(0)) {
      throw new IllegalStateException(name + ": error " + code);
    }
  }

  private static MemorySegment pointer(String name, Object... arguments) throws Throwable {
    return (MemorySegment) call(ADDRESS, name, arguments);
  }

  private static Object call(@Nullable MemoryLayout result, String name, Object... arguments)
      throws Throwable {
    MemoryLayout[] layouts =
        Arrays.stream(arguments)
            .map(
                each ->
                    each instanceof Integer ? JAVA_INT : each instanceof Long ? JAVA_LONG : ADDRESS)
            .toArray(MemoryLayout[]::new);
    FunctionDescriptor type =
        result == null
            ? FunctionDescriptor.ofVoid(layouts)
            : FunctionDescriptor.of(result, layouts);
    return FUNCTIONS
        .computeIfAbsent(
            name,
            _ ->
                Linker.nativeLinker().downcallHandle(LIBRARY.findOrThrow("rd_kafka_" + name), type))
        .invokeWithArguments(
            Arrays.stream(arguments)
                .map(each -> each instanceof String text ? MEMORY.allocateFrom(text) : each)
                .toList());
  }
}
