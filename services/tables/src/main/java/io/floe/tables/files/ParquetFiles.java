package io.floe.tables.files;

import io.floe.api.table.TableException;
import io.floe.tables.host.TableFailures;
import io.floe.tables.rows.Columns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.data.parquet.InternalWriter;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.deletes.PositionDeleteWriter;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.mapping.NameMapping;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.parquet.ParquetReader;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.jspecify.annotations.Nullable;

/// Reads a table's data and delete files, and writes those of its next commit.
public record ParquetFiles(TableMetadata table, FileIO io) {
  /// Parquet holds rows in memory until it next checks their size, and a row may have 16 MiB. It
  /// also holds the least and the greatest value of each row group until the file ends. A page of
  /// the default size would be a humongous object for G1.
  private static final Map<String, String> SETTINGS =
      Map.of(
          TableProperties.PARQUET_COMPRESSION,
          "zstd",
          TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES,
          Integer.toString(16 << 20),
          TableProperties.PARQUET_PAGE_SIZE_BYTES,
          Integer.toString(256 << 10),
          TableProperties.PARQUET_ROW_GROUP_CHECK_MIN_RECORD_COUNT,
          "1",
          TableProperties.PARQUET_ROW_GROUP_CHECK_MAX_RECORD_COUNT,
          "8",
          TableProperties.PARQUET_COLUMN_STATS_ENABLED_PREFIX + Columns.JSON,
          "false",
          TableProperties.PARQUET_COLUMN_STATS_ENABLED_PREFIX + Columns.VALUE,
          "false");

  /// Begins a data file, which [#finish] uploads.
  ///
  /// @param convertedColumn see [TableFileNames#dataSuffix]
  public DataWriter<StructLike> create(Schema schema, @Nullable Integer day, int convertedColumn) {
    PartitionSpec spec = table.spec();
    PartitionData partition = new PartitionData(spec.partitionType());
    if (spec.isPartitioned()) {
      partition.set(0, day);
    }
    try {
      return Parquet.writeData(output(TableFileNames.dataSuffix(convertedColumn)))
          .schema(schema)
          .setAll(SETTINGS)
          .createWriterFunc(
              type -> new ArrayBackedWriter(InternalWriter.createWriter(schema, type)))
          .withSpec(spec)
          .withPartition(partition)
          .build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static DataFile finish(DataWriter<StructLike> writer) {
    try {
      writer.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return writer.toDataFile();
  }

  public DeleteFile writeDeletes(DataFile data, BitSet positions) {
    try {
      PositionDeleteWriter<StructLike> writer =
          Parquet.writeDeletes(output("-deletes.parquet"))
              .set(TableProperties.DELETE_PARQUET_COMPRESSION, "zstd")
              .metricsConfig(MetricsConfig.forPositionDelete())
              .withSpec(table.spec(data.specId()))
              .withPartition(data.partition())
              .buildPositionWriter();
      PositionDelete<StructLike> delete = PositionDelete.create();
      positions.stream().forEach(position -> writer.write(delete.set(data.location(), position)));
      writer.close();
      return writer.toDeleteFile();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public BitSet deletedPositions(LiveFile file) {
    BitSet positions = new BitSet();
    Schema column = new Schema(MetadataColumns.DELETE_FILE_POS);
    for (DeleteFile deletes : file.deletes()) {
      scan(deletes, column, (row, _) -> positions.set(Math.toIntExact(row.get(0, Long.class))));
    }
    return positions;
  }

  /// Shows the rows that are not deleted.
  public void scanLive(LiveFile file, Schema columns, Consumer<StructLike> visitor) {
    BitSet deleted = deletedPositions(file);
    scan(
        file.data(),
        columns,
        (row, position) -> {
          if (!deleted.get(position)) {
            visitor.accept(row);
          }
        });
  }

  /// Shows every row, with its position.
  ///
  /// Errors: `TableException` that names the file, if it cannot be decoded or a page of these
  /// columns has a wrong checksum.
  public void scan(ContentFile<?> file, Schema columns, ObjIntConsumer<StructLike> visitor) {
    int position = 0;
    try (CloseableIterable<StructLike> reader = open(file, columns)) {
      Iterator<StructLike> rows = reading(file, reader::iterator);
      Supplier<StructLike> next = rows::next;
      while (rows.hasNext()) {
        visitor.accept(reading(file, next), position++);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (position != file.recordCount()) {
      throw unreadable(file, "it has " + position + " rows instead of " + file.recordCount());
    }
  }

  /// Iceberg's builder of readers cannot turn the verification on.
  private CloseableIterable<StructLike> open(ContentFile<?> file, Schema columns) {
    return new ParquetReader<>(
        io.newInputFile(file.location(), file.fileSizeInBytes()),
        columns,
        ParquetReadOptions.builder(new PlainParquetConfiguration())
            .usePageChecksumVerification()
            .build(),
        type -> InternalReader.create(columns, type),
        NameMapping.empty(),
        Expressions.alwaysTrue(),
        /* reuseContainers= */ false,
        /* caseSensitive= */ true);
  }

  /// Blames the file for a failure, unless the store has caused it.
  private static <T> T reading(ContentFile<?> file, Supplier<T> step) {
    try {
      return step.get();
    } catch (RuntimeException e) {
      if (TableFailures.expected(e) != null) {
        throw e;
      }
      throw unreadable(file, e.toString());
    }
  }

  private static TableException unreadable(ContentFile<?> file, String reason) {
    return TableFailures.unavailable(
        "%s is damaged or in an unsupported format; restore it, or drop the table to rebuild it from the log: %s"
            .formatted(file.location(), reason));
  }

  /// Top-level columns, in this order.
  public Schema columns(String... names) {
    return new Schema(Stream.of(names).map(table.schema()::findField).toList());
  }

  private OutputFile output(String suffix) {
    return io.newOutputFile(
        TableFileNames.of(
            table.location(), "data", table.nextSequenceNumber(), UUID.randomUUID() + suffix));
  }
}
