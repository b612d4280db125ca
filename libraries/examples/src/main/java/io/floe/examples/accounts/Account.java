package io.floe.examples.accounts;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/// An account that cannot be overdrawn. Nothing in it knows about Floe.
public class Account extends EventSourcedBehavior<Account.Book, Account.Booked, Long> {
  public static final EntityTypeKey<Book> TYPE = EntityTypeKey.create(Book.class, "Account");

  /// What is serialized as JSON.
  public interface Json {}

  /// Adds an amount, which may be negative. An amount of 0 only asks for the balance.
  public record Book(String reference, long amount, ActorRef<Receipt> replyTo) implements Json {}

  /// The balance after a command.
  public record Receipt(boolean booked, long balance) implements Json {}

  /// An amount was added.
  public record Booked(String reference, long amount) implements Json {}

  public Account(String id) {
    // After a failed write, such as a second incarnation's, the account recovers and continues.
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(50), Duration.ofSeconds(2), 0.2));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Book, Booked, Long> commandHandler() {
    return (balance, book) ->
        book.amount() == 0 || balance + book.amount() < 0
            ? Effect().reply(book.replyTo(), new Receipt(false, balance))
            : Effect()
                .persist(new Booked(book.reference(), book.amount()))
                .thenReply(book.replyTo(), after -> new Receipt(true, after));
  }

  @Override
  public EventHandler<Long, Booked> eventHandler() {
    return (balance, booked) -> balance + booked.amount();
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(1_000, 1);
  }
}
