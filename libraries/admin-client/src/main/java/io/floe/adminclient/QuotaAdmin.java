package io.floe.adminclient;

import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/// Sets, lists and removes quotas.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class QuotaAdmin {
  private final Admin admin;

  QuotaAdmin(Admin admin) {
    this.admin = admin;
  }

  public SortedMap<QuotaEntity, Map<QuotaKind, Double>> list() {
    SortedMap<QuotaEntity, Map<QuotaKind, Double>> all = new TreeMap<>();
    RemoteFailures.await(
            "list quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
        .forEach(
            (entity, values) -> {
              Map<QuotaKind, Double> rates = new EnumMap<>(QuotaKind.class);
              for (QuotaKind kind : QuotaKind.values()) {
                rates.compute(kind, (_, _) -> values.get(kind.key()));
              }
              all.put(
                  new QuotaEntity(
                      name(entity, ClientQuotaEntity.USER),
                      name(entity, ClientQuotaEntity.CLIENT_ID),
                      name(entity, ClientQuotaEntity.IP)),
                  rates);
            });
    return all;
  }

  /// Leaves the entity's other quotas as they are.
  public void set(QuotaEntity entity, Map<QuotaKind, Double> rates) {
    alter(
        "set quotas",
        entity,
        rates.entrySet().stream().map(rate -> new Op(rate.getKey().key(), rate.getValue())));
  }

  public void remove(QuotaEntity entity, Collection<QuotaKind> kinds) {
    alter("remove quotas", entity, kinds.stream().map(kind -> new Op(kind.key(), null)));
  }

  private void alter(String action, QuotaEntity entity, Stream<Op> changes) {
    Map<String, @Nullable String> names = new HashMap<>();
    put(names, ClientQuotaEntity.USER, entity.user());
    put(names, ClientQuotaEntity.CLIENT_ID, entity.clientId());
    put(names, ClientQuotaEntity.IP, entity.ip());
    var alteration = new ClientQuotaAlteration(new ClientQuotaEntity(names), changes.toList());
    RemoteFailures.await(action, admin.alterClientQuotas(List.of(alteration)).all());
  }

  /// Kafka writes the default entity as a null name.
  private static void put(Map<String, @Nullable String> names, String type, @Nullable String name) {
    if (name != null) {
      names.put(type, name.equals(QuotaEntity.DEFAULT) ? null : name);
    }
  }

  private static @Nullable String name(ClientQuotaEntity entity, String type) {
    return entity.entries().containsKey(type)
        ? Objects.requireNonNullElse(entity.entries().get(type), QuotaEntity.DEFAULT)
        : null;
  }
}
