package io.floe.storage.compaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One bit for each record of a pass, by ordinal, set if the record is dropped.
///
/// One page is in memory and the others are in a [ScratchFile]. Bits are set in random order, so a
/// bit of another page waits on that page's stack until the page is loaded. Bits are read in order,
/// so pages are loaded rarely.
///
/// Thread-safety: none.
final class DropBitmap {
  private static final long NOT_STORED = -1;

  private final ScratchFile file;
  private final int pageBits;
  private final List<Page> pages = new ArrayList<>();

  /// The loaded page, which may end early: the rest is zeros.
  private long[] words = new long[0];

  private int loaded;
  private boolean isChanged;

  private static final class Page {
    @Nullable SpillingStack waiting;
    long position = NOT_STORED;
    int storedWords;
  }

  DropBitmap(ScratchFile file) {
    this.file = file;
    this.pageBits = file.space.limits.pageBits();
  }

  void add(long ordinal) throws CleaningException {
    int number = (int) (ordinal >>> pageBits);
    if (number == loaded) {
      set(ordinal);
      return;
    }
    Page page = page(number);
    if (page.waiting == null) {
      page.waiting = new SpillingStack(file);
    }
    page.waiting.push(ordinal);
  }

  boolean contains(long ordinal) throws CleaningException {
    int number = (int) (ordinal >>> pageBits);
    if (number != loaded) {
      load(number);
    }
    int word = wordOf(ordinal);
    return word < words.length && (words[word] & (1L << ordinal)) != 0;
  }

  /// How many of `length` bits from `first` are set.
  int count(long first, int length) throws CleaningException {
    int count = 0;
    for (int i = 0; i < length; i++) {
      count += contains(first + i) ? 1 : 0;
    }
    return count;
  }

  private int wordOf(long ordinal) {
    return (int) ((ordinal & ((1L << pageBits) - 1)) / Long.SIZE);
  }

  private void set(long ordinal) {
    int word = wordOf(ordinal);
    if (word >= words.length) {
      words = Arrays.copyOf(words, Math.max(1, Integer.highestOneBit(word) * 2));
    }
    words[word] |= 1L << ordinal;
    isChanged = true;
  }

  private void load(int number) throws CleaningException {
    if (isChanged) {
      Page previous = page(loaded);
      previous.position = file.write(words, words.length);
      previous.storedWords = words.length;
      isChanged = false;
    }
    loaded = number;
    Arrays.fill(words, 0);
    Page page = page(number);
    if (page.position != NOT_STORED) {
      file.read(page.position, words, page.storedWords);
    }
    SpillingStack waiting = page.waiting;
    page.waiting = null;
    while (waiting != null && !waiting.isEmpty()) {
      set(waiting.pop());
    }
  }

  private Page page(int number) {
    while (pages.size() <= number) {
      pages.add(new Page());
    }
    return pages.get(number);
  }
}
