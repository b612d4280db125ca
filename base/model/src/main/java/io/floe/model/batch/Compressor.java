package io.floe.model.batch;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.XXHashFactory;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/// Compresses the records of a batch in the framing that Kafka's clients read.
///
/// Thread-safety: stateless. Errors: [CodecUnavailableException].
final class Compressor {
  static {
    var unused = NativeCodecs.prepare();
  }

  /// The level for which Kafka uses LZ4's fast compressor, and not the high compression of that
  /// level.
  private static final int LZ4_FAST_LEVEL = 9;

  /// zstd sizes its tables by its window, which at the highest levels covers the whole input: about
  /// 700 MiB for 64 MiB. With a window of 4 MiB they stay below 70 MiB.
  private static final int ZSTD_WINDOW_LOG_MAX = 22;

  private Compressor() {}

  static int defaultLevel(Compression compression) {
    return switch (compression) {
      case GZIP -> Deflater.DEFAULT_COMPRESSION;
      case LZ4 -> LZ4_FAST_LEVEL;
      case ZSTD -> Zstd.defaultCompressionLevel();
      case NONE, SNAPPY -> 0;
    };
  }

  /// Appends the compressed bytes to `target`. Levels are those of Kafka's `compression.*.level`.
  static void compress(
      Compression compression,
      int level,
      byte[] source,
      int offset,
      int length,
      GrowingBytes target) {
    try {
      switch (compression) {
        case NONE -> target.write(source, offset, length);
        case GZIP -> gzip(level, source, offset, length, target);
        case SNAPPY -> snappy(source, offset, length, target);
        case LZ4 -> lz4(level, source, offset, length, target);
        case ZSTD -> zstd(level, source, offset, length, target);
      }
    } catch (IOException e) {
      // No sink here can fail.
      throw new UncheckedIOException(e);
    } catch (LinkageError | SnappyError e) {
      throw new CodecUnavailableException(compression, e);
    }
  }

  private static void gzip(int level, byte[] source, int offset, int length, GrowingBytes target)
      throws IOException {
    try (GZIPOutputStream gzip = new LeveledGzip(target, level)) {
      gzip.write(source, offset, length);
    }
  }

  /// The JDK lets only a subclass choose the level.
  private static final class LeveledGzip extends GZIPOutputStream {
    LeveledGzip(GrowingBytes target, int level) throws IOException {
      super(target, 8 * 1024);
      def.setLevel(level);
    }
  }

  private static void snappy(byte[] source, int offset, int length, GrowingBytes target)
      throws IOException {
    target.writeIntBigEndian(Framing.SNAPPY_MAGIC_HEAD);
    target.writeIntBigEndian(Framing.SNAPPY_MAGIC_TAIL);
    target.writeIntBigEndian(Framing.SNAPPY_VERSION);
    target.writeIntBigEndian(Framing.SNAPPY_VERSION);
    for (int done = 0; done < length; done += Framing.SNAPPY_CHUNK_BYTES) {
      int chunk = Math.min(Framing.SNAPPY_CHUNK_BYTES, length - done);
      target.ensureRoom(4 + Snappy.maxCompressedLength(chunk));
      int start = target.size();
      int compressed =
          Snappy.compress(source, offset + done, chunk, target.array(), start + Integer.BYTES);
      target.writeIntBigEndian(compressed);
      target.resize(start + Integer.BYTES + compressed);
    }
  }

  private static void lz4(int level, byte[] source, int offset, int length, GrowingBytes target) {
    LZ4Factory factory = LZ4Factory.fastestInstance();
    LZ4Compressor compressor =
        level == LZ4_FAST_LEVEL ? factory.fastCompressor() : factory.highCompressor(level);
    target.writeIntLittleEndian(Framing.LZ4_MAGIC);
    int descriptor = target.size();
    target.write(Framing.LZ4_FLG_VERSION_1 | Framing.LZ4_FLG_INDEPENDENT);
    target.write(Framing.LZ4_BD_64_KIB);
    int hash = XXHashFactory.fastestInstance().hash32().hash(target.array(), descriptor, 2, 0);
    target.write(hash >>> 8);
    for (int done = 0; done < length; done += Framing.LZ4_BLOCK_BYTES) {
      int block = Math.min(Framing.LZ4_BLOCK_BYTES, length - done);
      int most = compressor.maxCompressedLength(block);
      target.ensureRoom(Integer.BYTES + most);
      int start = target.size();
      int compressed =
          compressor.compress(
              source, offset + done, block, target.array(), start + Integer.BYTES, most);
      if (compressed < block) {
        target.writeIntLittleEndian(compressed);
        target.resize(start + Integer.BYTES + compressed);
      } else {
        target.writeIntLittleEndian(block | Framing.LZ4_STORED);
        target.write(source, offset + done, block);
      }
    }
    target.writeIntLittleEndian(0);
  }

  private static void zstd(int level, byte[] source, int offset, int length, GrowingBytes target) {
    int most = Math.toIntExact(Zstd.compressBound(length));
    target.ensureRoom(most);
    try (ZstdCompressCtx zstd = new ZstdCompressCtx()) {
      zstd.setLevel(level);
      if (level > Zstd.defaultCompressionLevel() && length > 1 << ZSTD_WINDOW_LOG_MAX) {
        zstd.setWindowLog(ZSTD_WINDOW_LOG_MAX);
      }
      int compressed =
          zstd.compressByteArray(target.array(), target.size(), most, source, offset, length);
      target.resize(target.size() + compressed);
    }
  }
}
