package io.floe.storage.compaction;

import java.util.Arrays;

/// A stack of words whose top is in memory and whose rest is in a [ScratchFile].
///
/// The buffer's first two words are the position and length of the block that was spilled before
/// it, so the stack's memory does not depend on its size. A push that fails changes nothing.
///
/// Thread-safety: none.
final class SpillingStack {
  private static final int LINK_WORDS = 2;
  private static final int INITIAL_WORDS = 16;

  private final ScratchFile file;
  private long[] words = new long[INITIAL_WORDS];
  private int top = LINK_WORDS;
  private long spilledWords;

  SpillingStack(ScratchFile file) {
    this.file = file;
  }

  long size() {
    return spilledWords + top - LINK_WORDS;
  }

  boolean isEmpty() {
    return size() == 0;
  }

  void push(long word) throws CleaningException {
    makeRoom(1);
    words[top++] = word;
  }

  void push(long first, long second) throws CleaningException {
    makeRoom(2);
    words[top++] = first;
    words[top++] = second;
  }

  void push(long first, long second, long third) throws CleaningException {
    makeRoom(3);
    words[top++] = first;
    words[top++] = second;
    words[top++] = third;
  }

  /// The stack must not be empty.
  long pop() throws CleaningException {
    if (top == LINK_WORDS) {
      top = (int) words[1];
      file.read(words[0], words, top);
      spilledWords -= top - LINK_WORDS;
    }
    return words[--top];
  }

  private void makeRoom(int count) throws CleaningException {
    if (words.length - top < count) {
      growOrSpill();
    }
  }

  private void growOrSpill() throws CleaningException {
    if (words.length < file.space.limits.blockWords() || file.space.takeMemory(words.length)) {
      words = Arrays.copyOf(words, words.length * 2);
      return;
    }
    long position = file.write(words, top);
    spilledWords += top - LINK_WORDS;
    words[0] = position;
    words[1] = top;
    top = LINK_WORDS;
  }
}
