package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendTarget;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.batch.BatchInfo;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks for the caller's rights at each append, to a partition or to a relay.
interface GuardedAppends extends AppendTarget {
  AppendTarget log();

  Access access();

  Caller caller();

  Resource topic();

  /// The target if the topic is a schedule topic, whose records need the right to write both.
  @Nullable Resource target();

  record Relay(
      AppendTarget log, Access access, Caller caller, Resource topic, @Nullable Resource target)
      implements GuardedAppends {}

  @Override
  default void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    if (mayWrite()) {
      log().append(batch, info, connection, onTaken, onResult);
    } else {
      onTaken.run();
      onResult.accept(deniedAppend(ResourceType.TOPIC));
    }
  }

  @Override
  default void appendTransactional(
      ByteBuffer batch,
      BatchInfo info,
      TransactionalWrite write,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    Resource id = Resource.transactionalId(write.transactionalId());
    boolean mayUseId = access().authorize(caller(), AclOperation.WRITE, id);
    if (mayUseId && mayWrite()) {
      log().appendTransactional(batch, info, write, connection, onTaken, onResult);
    } else {
      onTaken.run();
      onResult.accept(deniedAppend(mayUseId ? ResourceType.TOPIC : id.type()));
    }
  }

  @Override
  default void refused(BatchInfo first, Runnable onRecorded) {
    if (mayWrite()) {
      log().refused(first, onRecorded);
    } else {
      onRecorded.run();
    }
  }

  @Override
  default void countInvalid() {
    log().countInvalid();
  }

  default AppendResult deniedAppend(ResourceType type) {
    return new AppendResult.Refused(
        AppendResult.Reason.NOT_AUTHORIZED,
        String.valueOf(AccessDeniedException.of(caller(), AclOperation.WRITE, type).getMessage())
            + (target() == null || type != ResourceType.TOPIC
                ? ""
                : ", and on the target of a schedule topic"));
  }

  default boolean mayWrite() {
    Resource target = target();
    return access().authorize(caller(), AclOperation.WRITE, topic())
        && (target == null || access().authorize(caller(), AclOperation.WRITE, target));
  }
}
