package io.floe.multijvm.check;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// One transaction of a teller: an attempt to carry out an order by writing one entry for each
/// account. In a history it is the text `id order entry…`.
///
/// @param id unique in a history
/// @param order the teller's orders are numbered from 0, and each must be carried out once
public record Transfer(String id, long order, List<Entry> entries) {

  public Transfer {
    entries = List.copyOf(entries);
  }

  /// One record. Its text is `transfer:account:amount`, and its account is its partition.
  public record Entry(String transfer, int account, long amount) {
    static Entry parse(String text) {
      String[] parts = text.split(":", -1);
      return new Entry(parts[0], Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
    }

    @Override
    public String toString() {
      return transfer + ":" + account + ":" + amount;
    }
  }

  static Transfer parse(String text) {
    String[] words = text.split(" ", -1);
    return new Transfer(
        words[0],
        Long.parseLong(words[1]),
        Arrays.stream(words).skip(2).map(Entry::parse).toList());
  }

  @Override
  public String toString() {
    return entries.stream()
        .map(Entry::toString)
        .collect(Collectors.joining(" ", id + " " + order + " ", ""));
  }
}
