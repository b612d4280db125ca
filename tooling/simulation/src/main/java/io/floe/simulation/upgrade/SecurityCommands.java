package io.floe.simulation.upgrade;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Draws changes of users, ACLs and quotas. They use few names, so their order matters.
final class SecurityCommands {
  private SecurityCommands() {}

  static MetadataCommand draw(RandomGenerator random) {
    String user = "user-" + random.nextInt(2);
    String principal = "User:" + user;
    int number = 1 + random.nextInt(3);
    return switch (random.nextInt(6)) {
      case 0 -> setPassword(user, AlterUser.Expected.FIRST_USER, number);
      case 1 -> setPassword(user, AlterUser.Expected.REMOVED_CREDENTIALS, number);
      case 2 ->
          new AlterUser(
              user, AlterUser.Expected.EXISTING_USER, List.of(), Set.of(ScramMechanism.SHA_256));
      case 3 ->
          new MetadataCommand.CreateAcls(
              List.of(Acl.allow(principal, AclOperation.READ, Resource.topic("t" + number))));
      case 4 ->
          new MetadataCommand.DeleteAcls(
              new AclFilter(null, null, null, false, principal, null, null, null));
      default ->
          new MetadataCommand.AlterQuotas(
              new QuotaEntity(user, null, null),
              new TreeMap<>(Map.of(QuotaKind.PRODUCE_BYTES, (double) number)),
              Set.of());
    };
  }

  private static AlterUser setPassword(String user, AlterUser.Expected expected, int salt) {
    byte[] key = new byte[ScramMechanism.SHA_256.bits() / Byte.SIZE];
    var credential =
        new ScramCredential(
            ScramMechanism.SHA_256,
            ScramCredential.ITERATIONS_MIN,
            new byte[] {(byte) salt},
            key,
            key);
    return new AlterUser(user, expected, List.of(credential), Set.of());
  }
}
