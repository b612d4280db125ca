package io.floe.schemas;

import io.floe.model.batch.RecordCursor;
import io.floe.model.schema.SchemaFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Finds the schema id or GUID and the payload of a key or value in Confluent's wire format.
///
/// ```
///   schema   u8 0, i32 id   or   u8 1, 16 bytes of GUID;   for Protobuf then message indexes
/// ```
///
/// That precedes the format's own bytes, unless it is the value of the record's last header named
/// [RecordDecoder#KEY_HEADER] or [RecordDecoder#VALUE_HEADER].
///
/// Ownership: the getters describe the last read, and share its buffers. Thread-safety: none.
public final class SchemaFrame {
  static final int ID_BYTES = 5;
  private static final int GUID_BYTES = 17;
  private static final byte[] VALUE_HEADER =
      RecordDecoder.VALUE_HEADER.getBytes(StandardCharsets.UTF_8);
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private ByteBuffer data = EMPTY;
  private int dataStart;
  private int dataEnd;

  /// The header or the data, whichever names the schema.
  private ByteBuffer name = EMPTY;

  private int nameStart;
  private int nameEnd;
  private boolean isInHeader;
  private int id;

  /// Reads the current record's value, which must not be null, and says whether it names a schema.
  /// Allocates nothing.
  public boolean readValue(RecordCursor record) {
    data = record.buffer();
    dataStart = record.valuePosition();
    dataEnd = dataStart + record.valueSize();
    isInHeader = record.findLastHeader(VALUE_HEADER);
    return isInHeader
        ? readName(data, record.foundHeaderPosition(), record.foundHeaderSize())
        : readName(data, dataStart, dataEnd - dataStart);
  }

  /// Says whether the key or value names a schema. Leaves the buffers as they are.
  ///
  /// @param header the value of the header that names the schema; null if there is none
  public boolean read(ByteBuffer bytes, @Nullable ByteBuffer header) {
    // A slice is big-endian.
    data = bytes.slice();
    dataStart = 0;
    dataEnd = data.limit();
    isInHeader = header != null;
    return header == null
        ? readName(data, 0, dataEnd)
        : readName(header.slice(), 0, header.remaining());
  }

  private boolean readName(ByteBuffer buffer, int start, int size) {
    name = buffer;
    nameStart = start;
    nameEnd = start + size;
    if (size >= ID_BYTES && buffer.get(start) == 0) {
      id = buffer.getInt(start + 1);
      return id > 0;
    }
    id = 0;
    return size >= GUID_BYTES && buffer.get(start) == 1;
  }

  /// Why the last read returned false.
  public String problem() {
    return isInHeader
        ? "its schema header has neither an id nor a GUID"
        : "it does not begin with a zero byte and a schema id";
  }

  /// Whether the record has a schema header, valid or not.
  public boolean isInHeader() {
    return isInHeader;
  }

  public boolean hasGuid() {
    return id == 0;
  }

  /// 0 if a GUID names the schema.
  public int id() {
    return id;
  }

  /// Only if [#hasGuid()].
  public UUID guid() {
    return new UUID(guidHigh(), guidLow());
  }

  public long guidHigh() {
    return name.getLong(nameStart + 1);
  }

  public long guidLow() {
    return name.getLong(nameStart + 1 + Long.BYTES);
  }

  /// A copy of the bytes that `SchemaBody` decodes. For Protobuf they begin with message indexes.
  public byte[] payload(SchemaFormat format) {
    int restStart = nameStart + (hasGuid() ? GUID_BYTES : ID_BYTES);
    int restSize = nameEnd - restStart;
    if (!isInHeader) {
      byte[] payload = new byte[restSize];
      name.get(restStart, payload);
      return payload;
    }
    // A header without message indexes names the first message, for which a zero byte stands.
    int indexesSize = format == SchemaFormat.PROTOBUF ? Math.max(1, restSize) : 0;
    byte[] payload = new byte[indexesSize + dataEnd - dataStart];
    name.get(restStart, payload, 0, Math.min(indexesSize, restSize));
    data.get(dataStart, payload, indexesSize, dataEnd - dataStart);
    return payload;
  }
}
