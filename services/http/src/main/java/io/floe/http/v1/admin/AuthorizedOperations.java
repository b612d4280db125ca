package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.http.rest.Json;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;

/// What a caller may do with a resource through this API, so that a client can offer only that.
public final class AuthorizedOperations {
  private AuthorizedOperations() {}

  public static List<String> of(Access access, Caller caller, Resource resource) {
    List<AclOperation> operations =
        switch (resource.type()) {
          case TOPIC ->
              List.of(READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
          case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
          case CLUSTER -> List.of(CREATE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
          case TRANSACTIONAL_ID, DELEGATION_TOKEN, USER -> List.of();
        };
    return operations.stream()
        .filter(operation -> access.allows(caller, operation, resource))
        .map(Json::word)
        .toList();
  }
}
