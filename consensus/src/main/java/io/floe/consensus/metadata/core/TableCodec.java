package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataVersion.V14;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.VAR;
import static io.floe.model.bytes.Formats.VAR_INT;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.metadata.IdFormats.TOPIC_ID;

import io.floe.model.bytes.Format;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import java.util.List;

/// The formats of tables.
final class TableCodec {
  private static final Format<TableMode> MODE = coded(TableMode.class, TableCodec::codeOf);
  private static final Format<List<Long>> OFFSETS = list(VAR_INT, VAR);

  static final Format<TableRecord> TABLE =
      record(
          TableRecord.class,
          TEXT,
          TOPIC_ID,
          MODE,
          TEXT,
          TEXT,
          TEXT,
          I64,
          TEXT,
          OFFSETS,
          FLAG,
          FLAG);

  static final VersionedUnion<TableChange> CHANGES =
      VersionedUnion.of(TableChange.class)
          .add(1, V14, TableChange.Create.class, TOPIC_ID, MODE, TEXT, TEXT)
          .add(2, V14, TableChange.Commit.class, TEXT, I64, TEXT, OFFSETS)
          .add(3, V14, TableChange.Adopt.class, TEXT, I64, TEXT, OFFSETS)
          .add(4, V14, TableChange.BeginDrop.class, TEXT, I64)
          .add(5, V14, TableChange.Forget.class, TEXT, I64)
          .build();

  private TableCodec() {}

  private static int codeOf(TableMode mode) {
    return switch (mode) {
      case APPEND -> 1;
      case UPSERT -> 2;
      case DEBEZIUM -> 3;
    };
  }
}
