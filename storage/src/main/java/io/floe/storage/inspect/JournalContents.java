package io.floe.storage.inspect;

import io.floe.storage.StoreException;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.JournalFile;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.io.UnreadableBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A store's journal as it was read at one moment, with the bytes that its data files may lack.
///
/// @param images by segment, oldest first
record JournalContents(TailJournalReader records, Map<Long, List<ByteWindow.Overlay>> images) {
  /// Reads each file whole and only once, because a running store keeps changing them.
  static JournalContents read(StoreLayout layout) throws StoreException, IOException {
    StoreMeta meta = StoreMeta.decode(ChecksummedFile.read(layout.meta()), layout.meta());
    StoreLayout files =
        new StoreLayout(layout.directory(), SegmentStores.journalOf(layout.directory(), meta));
    TailJournalReader records =
        new TailJournalReader(file(files.journal(0), meta), file(files.journal(1), meta));
    Map<Long, List<ByteWindow.Overlay>> images = new HashMap<>();
    records.replay(
        (segment, position, bytes) -> {
          byte[] image = new byte[bytes.remaining()];
          bytes.get(image);
          images
              .computeIfAbsent(segment.id().value(), _ -> new ArrayList<>())
              .add(new ByteWindow.Overlay(position, image));
        });
    return new JournalContents(records, images);
  }

  private static JournalFile file(Path path, StoreMeta meta) throws StoreException, IOException {
    ByteBuffer bytes = UnreadableBlocks.readFile(path).bytes();
    return new JournalFile(
        path,
        meta.incarnation().value(),
        bytes.capacity(),
        (position, sizeBytes) -> bytes.slice((int) position, sizeBytes));
  }
}
