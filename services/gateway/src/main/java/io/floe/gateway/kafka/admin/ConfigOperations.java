package io.floe.gateway.kafka.admin;

import io.floe.api.admin.ConfigUpdate;
import io.floe.model.metadata.TopicConfig;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// Turns the operations of IncrementalAlterConfigs into new values.
final class ConfigOperations {
  private ConfigOperations() {}

  static boolean isSet(AlterableConfig config) {
    return OpType.forId(config.configOperation()) == OpType.SET;
  }

  static boolean isDelete(AlterableConfig config) {
    return OpType.forId(config.configOperation()) == OpType.DELETE;
  }

  static boolean isOfAList(AlterableConfig config) {
    OpType operation = OpType.forId(config.configOperation());
    return operation == OpType.APPEND || operation == OpType.SUBTRACT;
  }

  /// Adds the outcome of an operation to `updates`, or returns why there is none.
  ///
  /// @param current the value in force, to which a list operation applies
  static @Nullable ApiError add(
      List<ConfigUpdate> updates, AlterableConfig change, TopicConfig config, String current) {
    OpType operation = OpType.forId(change.configOperation());
    if (operation == null) {
      return new ApiError(
          Errors.INVALID_REQUEST, "operation " + change.configOperation() + " is unknown");
    }
    String name = change.name();
    String value = change.value();
    if (value == null && operation != OpType.DELETE) {
      return new ApiError(Errors.INVALID_CONFIG, name + " has no value");
    }
    switch (operation) {
      case SET -> updates.add(new ConfigUpdate(name, value));
      case DELETE -> updates.add(new ConfigUpdate(name, null));
      case APPEND, SUBTRACT -> {
        if (config.type() != TopicConfig.ValueType.LIST) {
          return new ApiError(
              Errors.INVALID_CONFIG, operation + " needs a list, " + name + " is " + config.type());
        }
        Set<String> words = words(current);
        if (operation == OpType.APPEND) {
          words.addAll(words(String.valueOf(value)));
        } else {
          words.removeAll(words(String.valueOf(value)));
        }
        updates.add(new ConfigUpdate(name, String.join(",", words)));
      }
    }
    return null;
  }

  private static Set<String> words(String list) {
    Set<String> words = new LinkedHashSet<>();
    for (String word : list.split(",", -1)) {
      if (!word.isBlank()) {
        words.add(word.strip());
      }
    }
    return words;
  }
}
