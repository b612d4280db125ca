package io.floe.schemas;

import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.ValueCheck;
import io.floe.model.schema.ValueChecks;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.shape.JsonTrees;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks the values of one batch, and words the errors. With `id`, it allocates for each schema of
/// the batch, but not for a record.
final class BatchValueCheck implements ValueCheck {
  /// Each takes up to a kilobyte of the response.
  static final int PROBLEMS_MAX = 100;

  /// Errors quote names from values, and reach logs and terminals.
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  private static final String NO_SCHEMA =
      "the topic has floe.schema.validation, but the value names no schema: ";
  private static final String DETAILS_HIDDEN = "; the details need DESCRIBE for its subject";

  private final RegistryValueChecks registry;
  private final ValueChecks.Request request;
  private final PayloadChecks.@Nullable Batch payloads;
  private final SchemaFrame frame = new SchemaFrame();
  private final Map<Name, Integer> ids = new HashMap<>();
  private Name probe = new Name();
  private int lastAllowedId = -1;
  private int plainSchemaId = -1;
  private int problemsLeft = PROBLEMS_MAX;
  private boolean hasMissedSchema;

  /// @param payloads null to check only ids
  BatchValueCheck(
      RegistryValueChecks registry,
      ValueChecks.Request request,
      PayloadChecks.@Nullable Batch payloads) {
    this.registry = registry;
    this.request = request;
    this.payloads = payloads;
  }

  @Override
  public @Nullable String problem(RecordCursor record) {
    if (problemsLeft <= 0) {
      return null;
    }
    if (!frame.readValue(record)) {
      return payloads == null || frame.isInHeader()
          ? refuse(NO_SCHEMA + frame.problem())
          : problemOfPlain(payloads, record);
    }
    int id = frame.id() == lastAllowedId ? lastAllowedId : allowedId();
    if (id == 0) {
      return missed();
    }
    lastAllowedId = id;
    return payloads == null ? null : mismatch(payloads, id);
  }

  private int allowedId() {
    probe.set(frame);
    Integer id = ids.get(probe);
    if (id == null) {
      id = registry.allowedId(request, frame);
      ids.put(probe, id);
      probe = new Name();
    }
    return id;
  }

  /// Checks a value that names no schema against the one by which a table reads it.
  private @Nullable String problemOfPlain(PayloadChecks.Batch checks, RecordCursor record) {
    if (plainSchemaId < 0) {
      plainSchemaId = Versions.latestJsonSchemaId(request.state(), request.subjects());
    }
    byte[] value = new byte[record.valueSize()];
    record.buffer().get(record.valuePosition(), value);
    String refusal;
    if (plainSchemaId == 0) {
      refusal = NO_SCHEMA + frame.problem() + ", and the topic's subjects have no JSON Schema";
    } else {
      String problem = checks.problemOfPlain(request.state(), plainSchemaId, value);
      if (problem == null) {
        return null;
      }
      if (checks.isExhausted()) {
        problemsLeft = 0;
        return TOO_MUCH_WORK;
      }
      refusal =
          "the value names no schema, and does not match the topic's latest JSON Schema"
              + (mayRead(plainSchemaId)
                  ? ", id " + plainSchemaId + ": " + problem
                  : DETAILS_HIDDEN);
    }
    // A version that this node has not seen yet may allow any JSON.
    if (!hasMissedSchema && isJson(value)) {
      noteMiss();
    }
    return refuse(refusal);
  }

  private static boolean isJson(byte[] value) {
    try {
      JsonTrees.checked(JsonText.utf8(value));
      return true;
    } catch (InvalidValue _) {
      return false;
    }
  }

  private void noteMiss() {
    hasMissedSchema = true;
    if (request.isFirstAttempt()) {
      problemsLeft = 0;
    }
  }

  /// Reads the same whether or not another subject has the schema.
  private String missed() {
    noteMiss();
    return refuse(
        "the value's schema "
            + schemaName()
            + " is not registered under "
            + (request.subjects().stream().allMatch(request.maySee())
                ? Messages.shorten("subject " + String.join(" or ", request.subjects()))
                : "the topic's subjects"));
  }

  private @Nullable String mismatch(PayloadChecks.Batch checks, int id) {
    String problem = checks.problem(request.state(), id, frame);
    if (problem == null) {
      return null;
    }
    if (checks.isExhausted()) {
      problemsLeft = 0;
      return TOO_MUCH_WORK;
    }
    return refuse(
        "the value does not match schema "
            + schemaName()
            + (mayRead(id) ? ": " + problem : DETAILS_HIDDEN));
  }

  private boolean mayRead(int id) {
    return request.state().uses(id).stream().anyMatch(use -> request.maySee().test(use.subject()));
  }

  private String schemaName() {
    return frame.hasGuid() ? frame.guid().toString() : Integer.toString(frame.id());
  }

  private String refuse(String problem) {
    problemsLeft--;
    return UNPRINTABLE.matcher(problem).replaceAll("?");
  }

  @Override
  public boolean isSlow() {
    return payloads != null;
  }

  @Override
  public boolean hasMissedSchema() {
    return hasMissedSchema;
  }

  @Override
  public void close() {
    if (payloads != null) {
      payloads.close();
    }
  }

  /// An id or a GUID. It is reused until it becomes a key.
  private static final class Name {
    private int id;
    private long high;
    private long low;

    void set(SchemaFrame frame) {
      id = frame.id();
      high = frame.hasGuid() ? frame.guidHigh() : 0;
      low = frame.hasGuid() ? frame.guidLow() : 0;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Name name && id == name.id && high == name.high && low == name.low;
    }

    @Override
    public int hashCode() {
      return id ^ Long.hashCode(high ^ low);
    }
  }
}
