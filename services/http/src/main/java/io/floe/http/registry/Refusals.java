package io.floe.http.registry;

import io.floe.api.limits.Limit;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.rest.RegistryApi;
import io.floe.http.rest.Route;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;

/// Gives the registry's refusals their HTTP statuses and Confluent's error codes.
final class Refusals {
  private Refusals() {}

  static Route.Handler mapped(Route.Handler handler) {
    return call -> {
      try {
        return handler.handle(call);
      } catch (SchemaRefusal refusal) {
        throw problem(refusal);
      }
    };
  }

  private static Problem problem(SchemaRefusal refusal) {
    int code = code(refusal.kind());
    Problem problem =
        new Problem(code / 100, Json.word(refusal.kind()).replace('_', '-'), refusal.text())
            .with(RegistryApi.ERROR_CODE, code);
    return switch (refusal.kind()) {
      case TOO_LARGE -> problem.exceeding(Limit.SCHEMA_BYTES);
      case FULL -> problem.exceeding(Limit.SCHEMAS);
      default -> problem;
    };
  }

  /// The first three digits are the status.
  private static int code(Cause cause) {
    return switch (cause) {
      case UNKNOWN_SUBJECT -> 40401;
      case UNKNOWN_VERSION -> 40402;
      case UNKNOWN_SCHEMA -> 40403;
      case SUBJECT_SOFT_DELETED -> 40404;
      case SUBJECT_NOT_SOFT_DELETED -> 40405;
      case VERSION_SOFT_DELETED -> 40406;
      case VERSION_NOT_SOFT_DELETED -> 40407;
      case NO_SUBJECT_CONFIG -> 40408;
      case NO_SUBJECT_MODE -> 40409;
      case INCOMPATIBLE -> 40901;
      case INVALID_SCHEMA -> 42201;
      case INVALID_VERSION -> 42202;
      case INVALID_COMPATIBILITY -> 42203;
      case INVALID_MODE -> 42204;
      case NOT_PERMITTED, FULL -> 42205;
      case REFERENCED -> 42206;
      case INVALID_SUBJECT -> 42208;
      case TOO_LARGE -> 42209;
      case STALE -> 50301;
    };
  }
}
