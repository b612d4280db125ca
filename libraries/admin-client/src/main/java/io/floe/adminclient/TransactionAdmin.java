package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.model.transaction.TransactionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/// Lists and describes transactional ids.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class TransactionAdmin {
  private final Admin admin;

  TransactionAdmin(Admin admin) {
    this.admin = admin;
  }

  /// The ids that the user may describe, in order.
  ///
  /// @param states only ids in one of these states; all if it is empty
  /// @param minAgeMillis only ids whose latest transaction began longer ago than this, by the
  ///   coordinator's clock; all if it is negative
  public List<TransactionSummary> list(Set<TransactionState> states, long minAgeMillis) {
    ListTransactionsOptions options =
        new ListTransactionsOptions()
            .filterOnDuration(minAgeMillis)
            .filterStates(
                states.stream()
                    .map(
                        state ->
                            org.apache.kafka.clients.admin.TransactionState.parse(state.label()))
                    .toList());
    Map<Integer, Collection<TransactionListing>> byNode =
        RemoteFailures.await("list transactions", admin.listTransactions(options).allByBrokerId());
    // A listing has no start time.
    DescribeTransactionsResult open =
        admin.describeTransactions(
            byNode.values().stream()
                .flatMap(Collection::stream)
                .filter(listing -> isOpen(listing.state()))
                .map(TransactionListing::transactionalId)
                .toList());
    List<TransactionSummary> summaries = new ArrayList<>();
    byNode.forEach(
        (node, listings) -> listings.forEach(each -> summaries.add(summary(each, node, open))));
    summaries.sort(Comparator.comparing(TransactionSummary::transactionalId));
    return summaries;
  }

  public TransactionDetails describe(String transactionalId) {
    TransactionDescription found =
        await(transactionalId, admin.describeTransactions(List.of(transactionalId)));
    return new TransactionDetails(
        new TransactionSummary(
            transactionalId,
            found.state().toString(),
            found.producerId(),
            found.coordinatorId(),
            startMillis(found)),
        found.producerEpoch(),
        found.transactionTimeoutMs(),
        found.topicPartitions().stream()
            .sorted(
                Comparator.comparing(TopicPartition::topic)
                    .thenComparingInt(TopicPartition::partition))
            .map(each -> new TransactionDetails.Partition(each.topic(), each.partition()))
            .toList());
  }

  private static TransactionSummary summary(
      TransactionListing listing, int node, DescribeTransactionsResult open) {
    String id = listing.transactionalId();
    long startMillis = isOpen(listing.state()) ? startMillis(await(id, open)) : -1;
    return new TransactionSummary(
        id, listing.state().toString(), listing.producerId(), node, startMillis);
  }

  private static TransactionDescription await(String id, DescribeTransactionsResult result) {
    String action = "describe transactional id " + id;
    try {
      return RemoteFailures.await(action, result.description(id));
    } catch (RemoteException e) {
      throw e.getCause() instanceof TransactionalIdNotFoundException
          ? new RemoteException(
              action + ": there is no such id (see: floe transaction list)", Kind.FAILED, e)
          : e;
    }
  }

  private static long startMillis(TransactionDescription found) {
    return isOpen(found.state()) ? found.transactionStartTimeMs().orElse(-1) : -1;
  }

  private static boolean isOpen(org.apache.kafka.clients.admin.TransactionState state) {
    return Arrays.stream(TransactionState.values())
        .anyMatch(each -> each.isOpen() && each.label().equals(state.toString()));
  }
}
