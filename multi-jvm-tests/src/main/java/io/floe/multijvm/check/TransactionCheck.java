package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Judges a history of [Transfer]s and of readers with `read_committed`. The final read decides a
/// transfer whose commit has an unknown outcome.
///
/// | Rule | Broken by |
/// |---|---|
/// | aborted read | a record that was read before its commit was asked for, if it ever was |
/// | zombie | a fenced producer whose commit succeeded |
/// | lost | a committed transfer that the final read lacks |
/// | torn | a transfer of which the final read has only some entries |
/// | duplicate | an entry that is stored twice, or an order that was carried out twice |
/// | foreign | a record that nobody sent to its partition |
/// | diverged | a reader whose records are not those of the final read |
/// | offset | a committed offset that is not the number of the teller's committed transfers |
/// | hanging | a transaction that is still open long after the faults and its timeout |
public final class TransactionCheck {

  /// A teller (the key) begins the [Transfer] in the value.
  public static final String TRANSFER = "transfer";

  /// A teller commits a transfer (the key).
  public static final String COMMIT = "commit";

  /// A producer commits a transfer (the key) after a successor has taken over its transactional id.
  public static final String ZOMBIE_COMMIT = "zombie-commit";

  /// Reads the stable offset of a teller (the key), all of whose earlier transfers have ended.
  public static final String RESUME = "resume";

  /// A reader goes on in an account (the key). The result is `offset=entry` for each record.
  public static final String READ = "read-committed";

  /// As [#READ], for all records after the last transfer.
  public static final String FINAL = "final-committed";

  /// Looks for open transactions at the end. The result names them, and is empty if there are none.
  public static final String OPEN = "open-transactions";

  private static final int FINDINGS_PER_RULE_MAX = 20;

  private final List<Operation> operations;
  private final Map<String, Transfer> transfers = new LinkedHashMap<>();
  private final Map<String, Transfer.Entry> sent = new HashMap<>();
  private final Map<String, Operation> commits = new HashMap<>();
  private final Map<String, List<String>> finalByAccount = new TreeMap<>();
  private final Set<String> stored = new HashSet<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private TransactionCheck(List<Event> history) {
    operations = Operation.of(history);
    for (Operation operation : operations) {
      if (operation.function().equals(TRANSFER)) {
        Transfer transfer = Transfer.parse(operation.argument());
        transfers.put(transfer.id(), transfer);
        transfer.entries().forEach(entry -> sent.put(entry.toString(), entry));
      } else if (operation.function().equals(COMMIT)) {
        commits.put(operation.key(), operation);
      }
    }
  }

  public static List<Finding> findings(List<Event> history) {
    TransactionCheck check = new TransactionCheck(history);
    check.checkEndings();
    check.succeeded(READ).forEach(check::checkVisibility);
    if (check.readFinal()) {
      check.checkAtomicity();
      check.checkReaders();
      check.checkOrders();
    }
    return check.findings;
  }

  private void checkEndings() {
    for (Operation zombie : succeeded(ZOMBIE_COMMIT)) {
      found("zombie", zombie.key(), "a fenced producer committed: " + zombie);
    }
    if (succeeded(OPEN).isEmpty()) {
      found("incomplete", "all", "nobody looked for open transactions");
    }
    for (Operation open : succeeded(OPEN)) {
      if (!open.result().isEmpty()) {
        found("hanging", open.key(), open.result());
      }
    }
  }

  private void checkVisibility(Operation read) {
    for (String record : records(read)) {
      Transfer.Entry entry = sent.get(entryOf(record));
      if (entry == null || !read.key().equals(Integer.toString(entry.account()))) {
        found("foreign", read.key(), read.process() + " read " + record);
        continue;
      }
      Operation commit = commits.get(entry.transfer());
      if (commit == null || commit.invokedNanos() > read.returnedNanos()) {
        String state = commit == null ? ", which was never committed" : " before its commit";
        found("aborted read", entry.transfer(), read.process() + " read " + record + state);
      }
    }
  }

  /// Returns whether the final read has every account that was written.
  private boolean readFinal() {
    for (Operation read : succeeded(FINAL)) {
      checkVisibility(read);
      finalByAccount.put(read.key(), records(read));
      for (String record : records(read)) {
        if (!stored.add(entryOf(record))) {
          found("duplicate", read.key(), record + " is stored at a lower offset too");
        }
      }
    }
    boolean isComplete =
        sent.values().stream()
            .allMatch(entry -> finalByAccount.containsKey(Integer.toString(entry.account())));
    if (!isComplete) {
      found("incomplete", "all", "the final read has only accounts " + finalByAccount.keySet());
    }
    return isComplete;
  }

  private void checkAtomicity() {
    for (Transfer transfer : transfers.values()) {
      List<Transfer.Entry> present = storedEntries(transfer);
      Operation commit = commits.get(transfer.id());
      if (present.isEmpty() && commit != null && commit.outcome() == Event.Type.OK) {
        found("lost", transfer.id(), "nothing is left of " + commit);
      } else if (!present.isEmpty() && present.size() < transfer.entries().size()) {
        long balance = present.stream().mapToLong(Transfer.Entry::amount).sum();
        found("torn", transfer.id(), "only " + present + " are stored; they sum to " + balance);
      }
    }
  }

  /// Each reader starts at offset 0 and runs until it is at the end.
  private void checkReaders() {
    Map<String, Map<String, List<String>>> byReader = new TreeMap<>();
    for (Operation read : succeeded(READ)) {
      byReader
          .computeIfAbsent(read.process(), _ -> new HashMap<>())
          .computeIfAbsent(read.key(), _ -> new ArrayList<>())
          .addAll(records(read));
    }
    byReader.forEach(
        (reader, read) ->
            finalByAccount.forEach(
                (account, all) ->
                    compare(reader, account, read.getOrDefault(account, List.of()), all)));
  }

  private void compare(String reader, String account, List<String> read, List<String> all) {
    int at = Arrays.mismatch(read.toArray(), all.toArray());
    if (at >= 0) {
      found(
          "diverged",
          account,
          reader
              + " read "
              + (at < read.size() ? read.get(at) : "nothing")
              + " where the final read has "
              + (at < all.size() ? all.get(at) : "nothing"));
    }
  }

  private void checkOrders() {
    Map<String, Set<Long>> doneByTeller = new HashMap<>();
    for (Operation operation : operations) {
      if (operation.function().equals(TRANSFER)) {
        Transfer transfer = Transfer.parse(operation.argument());
        Set<Long> done = doneByTeller.computeIfAbsent(operation.key(), _ -> new HashSet<>());
        if (!storedEntries(transfer).isEmpty() && !done.add(transfer.order())) {
          found("duplicate", transfer.id(), "order " + transfer.order() + " was carried out twice");
        }
      } else if (operation.function().equals(RESUME) && operation.outcome() == Event.Type.OK) {
        int done = doneByTeller.getOrDefault(operation.key(), Set.of()).size();
        if (Long.parseLong(operation.result()) != done) {
          found("offset", operation.key(), done + " orders were carried out before " + operation);
        }
      }
    }
  }

  private List<Transfer.Entry> storedEntries(Transfer transfer) {
    return transfer.entries().stream().filter(entry -> stored.contains(entry.toString())).toList();
  }

  private List<Operation> succeeded(String function) {
    return operations.stream()
        .filter(each -> each.function().equals(function) && each.outcome() == Event.Type.OK)
        .toList();
  }

  private static List<String> records(Operation read) {
    return read.result().isEmpty() ? List.of() : List.of(read.result().split(" ", -1));
  }

  private static String entryOf(String record) {
    return record.substring(record.indexOf('=') + 1);
  }

  private void found(String rule, String key, String details) {
    if (counts.merge(rule, 1, Integer::sum) <= FINDINGS_PER_RULE_MAX) {
      findings.add(new Finding(rule, key, details));
    }
  }
}
