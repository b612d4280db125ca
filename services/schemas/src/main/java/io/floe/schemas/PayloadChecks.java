package io.floe.schemas;

import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.schemas.avro.AvroBody;
import io.floe.schemas.avro.AvroCheck;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.PayloadCheck;
import io.floe.schemas.format.Progress;
import io.floe.schemas.json.JsonCheck;
import io.floe.schemas.json.JsonSchemaBody;
import io.floe.schemas.protobuf.ProtoCheck;
import io.floe.schemas.protobuf.ProtobufBody;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lends each batch the [PayloadCheck] of its schemas, and bounds the batch's work.
///
/// Thread-safety: any thread; a [Batch] belongs to one.
final class PayloadChecks {
  /// A step is a field, an element or a JSON Schema keyword. Ordinary values take less than one for
  /// each byte, so their number and size never exhaust the budget.
  private static final long STEPS_PER_BYTE = 64;

  private static final long STEPS_MIN = 1_000_000;

  /// For steps that are slow. It is below the request timeout of Kafka's producers.
  private static final Duration TIME_MAX = Duration.ofSeconds(20);

  /// A batch keeps its schemas in memory. The largest one has five million characters.
  private static final long SCHEMA_CHARS_MAX = 8 << 20;

  private final SchemaCache schemas = new SchemaCache();
  private final LongSupplier nanoClock;

  /// Compiling a JSON Schema costs more than a batch. Entries go when the cache drops the schema.
  private final Map<ParsedSchema, Deque<PayloadCheck>> idle = new WeakHashMap<>();

  private record Loan(ParsedSchema schema, PayloadCheck check) {}

  PayloadChecks(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  Batch open() {
    return new Batch();
  }

  private synchronized Deque<PayloadCheck> idle(ParsedSchema schema) {
    return idle.computeIfAbsent(schema, _ -> new ConcurrentLinkedDeque<>());
  }

  private static PayloadCheck create(ParsedSchema schema) {
    return switch (schema.format()) {
      case AVRO -> new AvroCheck((AvroBody) schema.body());
      case PROTOBUF -> new ProtoCheck((ProtobufBody) schema.body());
      case JSON -> new JsonCheck((JsonSchemaBody) schema.body());
    };
  }

  /// The checks and the budget of one batch.
  final class Batch {
    private final Map<Integer, Loan> loans = new HashMap<>();
    private final Progress progress = new Progress(this::charge);
    private long stepsLeft = STEPS_MIN;
    private long schemaCharsLeft = SCHEMA_CHARS_MAX;
    private long deadlineNanos;
    private boolean isExhausted;

    /// Why the frame's payload is no value of the schema, or null.
    @Nullable String problem(SchemaState state, int id, SchemaFrame frame) {
      return problem(
          state,
          id,
          loan -> loan.check().check(credited(frame.payload(loan.schema().format())), progress));
    }

    /// Why a value that names no schema does not match a JSON Schema, or null.
    @Nullable String problemOfPlain(SchemaState state, int id, byte[] value) {
      return problem(
          state, id, loan -> ((JsonCheck) loan.check()).checkPlain(credited(value), progress));
    }

    private byte[] credited(byte[] payload) {
      stepsLeft += STEPS_PER_BYTE * (payload.length + SchemaFrame.ID_BYTES);
      return payload;
    }

    private @Nullable String problem(SchemaState state, int id, Consumer<Loan> check) {
      if (loans.isEmpty()) {
        // The wait for a decompressor does not count.
        deadlineNanos = nanoClock.getAsLong() + TIME_MAX.toNanos();
      }
      try {
        check.accept(loans.computeIfAbsent(id, _ -> borrow(state, id)));
        return null;
      } catch (InvalidValue | SchemaRefusal e) {
        return Messages.of(e);
      } catch (StackOverflowError _) {
        return "it is nested too deeply";
      }
    }

    private Loan borrow(SchemaState state, int id) {
      ParsedSchema schema = schemas.parse(state, Objects.requireNonNull(state.schema(id)));
      schemaCharsLeft -= schema.weight();
      if (schemaCharsLeft < 0) {
        isExhausted = true;
        throw new InvalidValue("the batch has too many schemas");
      }
      PayloadCheck check = idle(schema).poll();
      return new Loan(schema, check == null ? create(schema) : check);
    }

    private boolean charge() {
      stepsLeft -= Progress.STEPS_PER_POLL;
      isExhausted |= stepsLeft < 0 || nanoClock.getAsLong() - deadlineNanos > 0;
      return isExhausted;
    }

    /// Whether the last problem was the end of the budget.
    boolean isExhausted() {
      return isExhausted;
    }

    void close() {
      loans.values().forEach(loan -> idle(loan.schema()).push(loan.check()));
      // An idle check refers to this batch, and must not keep its own weak key alive.
      loans.clear();
    }
  }
}
