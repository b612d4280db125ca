package io.floe.tables.files;

import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.FieldMetrics;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.parquet.ParquetValueWriter;
import org.apache.iceberg.parquet.TripleWriter;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ColumnWriter;
import org.apache.parquet.io.api.Binary;

/// Gives Parquet strings and bytes as arrays. Iceberg wraps them in `ByteBuffer`s, which Parquet's
/// dictionaries and statistics compare with a call for each byte.
record ArrayBackedWriter(ParquetValueWriter<StructLike> target)
    implements ParquetValueWriter<StructLike> {
  @Override
  public void write(int repetition, StructLike row) {
    target.write(repetition, row);
  }

  @Override
  public List<TripleWriter<?>> columns() {
    return target.columns();
  }

  @Override
  public void setColumnStore(ColumnWriteStore store) {
    target.setColumnStore(new Store(store));
  }

  @Override
  public Stream<FieldMetrics<?>> metrics() {
    return target.metrics();
  }

  private record Store(ColumnWriteStore target) implements ColumnWriteStore {
    @Override
    public ColumnWriter getColumnWriter(ColumnDescriptor column) {
      ColumnWriter writer = target.getColumnWriter(column);
      return column.getPrimitiveType().getPrimitiveTypeName().javaType == Binary.class
          ? new Column(writer)
          : writer;
    }

    @Override
    public void flush() {
      target.flush();
    }

    @Override
    public void endRecord() {
      target.endRecord();
    }

    @Override
    public long getAllocatedSize() {
      return target.getAllocatedSize();
    }

    @Override
    public long getBufferedSize() {
      return target.getBufferedSize();
    }

    @Override
    public String memUsageString() {
      return target.memUsageString();
    }

    @Override
    public void close() {
      target.close();
    }
  }

  private record Column(ColumnWriter target) implements ColumnWriter {
    @Override
    public void write(Binary value, int repetition, int definition) {
      target.write(Binary.fromConstantByteArray(value.getBytes()), repetition, definition);
    }

    @Override
    public void write(int value, int repetition, int definition) {
      target.write(value, repetition, definition);
    }

    @Override
    public void write(long value, int repetition, int definition) {
      target.write(value, repetition, definition);
    }

    @Override
    public void write(boolean value, int repetition, int definition) {
      target.write(value, repetition, definition);
    }

    @Override
    public void write(float value, int repetition, int definition) {
      target.write(value, repetition, definition);
    }

    @Override
    public void write(double value, int repetition, int definition) {
      target.write(value, repetition, definition);
    }

    @Override
    public void writeNull(int repetition, int definition) {
      target.writeNull(repetition, definition);
    }

    @Override
    public void close() {
      target.close();
    }

    @Override
    public long getBufferedSizeInMemory() {
      return target.getBufferedSizeInMemory();
    }
  }
}
