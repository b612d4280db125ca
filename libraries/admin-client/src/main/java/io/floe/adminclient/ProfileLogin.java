package io.floe.adminclient;

import static org.apache.kafka.common.config.SaslConfigs.SASL_JAAS_CONFIG;
import static org.apache.kafka.common.config.SaslConfigs.SASL_MECHANISM;

import io.floe.model.Spelling;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.jspecify.annotations.Nullable;

/// Reads and checks the SASL settings of a profile.
///
/// Errors: [RemoteException] without a cause, because Kafka's messages may quote the password.
final class ProfileLogin {
  private static final Map<String, String> MODULES =
      Map.of(
          "PLAIN", PlainLoginModule.class.getName(),
          "SCRAM-SHA-256", ScramLoginModule.class.getName(),
          "SCRAM-SHA-512", ScramLoginModule.class.getName(),
          "OAUTHBEARER", OAuthBearerLoginModule.class.getName());

  private ProfileLogin() {}

  /// @param values as Kafka has parsed them
  static JaasContext load(ProfileFile file, Map<String, ?> values) {
    String mechanism = mechanism(file, values);
    String usual = MODULES.getOrDefault(mechanism, ScramLoginModule.class.getName());
    String example =
        usual
            + (mechanism.equals("OAUTHBEARER")
                ? " required;"
                : " required username=\"NAME\" password=\"PASSWORD\";");
    JaasContext context;
    try {
      context = JaasContext.loadClientContext(values);
    } catch (KafkaException | IllegalArgumentException | SecurityException _) {
      throw malformed(file, mechanism, example);
    }
    String module = context.configurationEntries().getFirst().getLoginModuleName();
    try {
      var _ = Class.forName(module, false, ProfileLogin.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError _) {
      // With a quote out of place, a part of the password can pass for the name of the module.
      if (!module.matches("[\\w.]*(?i:LoginMod)\\w*")) {
        throw malformed(file, mechanism, example);
      }
      boolean isMisspelled =
          usual.endsWith("." + module)
              || (module.startsWith("org.apache.kafka.") && MODULES.containsKey(mechanism));
      throw file.invalid(
          SASL_JAAS_CONFIG,
          "the login module %s is not on the class path; %s"
              .formatted(
                  module,
                  isMisspelled
                      ? "did you mean " + usual + "?"
                      : "name its jar in FLOE_CLASSPATH, or use " + usual));
    }
    // PLAIN, which the JDK provides, works with SCRAM's module too.
    boolean isInterchangeable =
        mechanism.equals("PLAIN") && module.equals(ScramLoginModule.class.getName());
    if (MODULES.containsKey(mechanism)
        && MODULES.containsValue(module)
        && !module.equals(usual)
        && !isInterchangeable) {
      throw file.invalid(
          SASL_JAAS_CONFIG, "sasl.mechanism " + mechanism + " needs the login module " + usual);
    }
    if (mechanism.matches("PLAIN|SCRAM-.*")
        && (option(context, "username") == null || option(context, "password") == null)) {
      throw file.invalid(
          SASL_JAAS_CONFIG,
          "sasl.jaas.config lacks the username or the password; write it as " + example);
    }
    return context;
  }

  private static String mechanism(ProfileFile file, Map<String, ?> values) {
    if (!file.values().containsKey(SASL_MECHANISM)) {
      throw file.invalid(
          Profile.PROTOCOL, "sasl.mechanism is missing; set it to SCRAM-SHA-512, for example");
    }
    // A jar in FLOE_CLASSPATH may add a mechanism, so only near misses are refused.
    String mechanism = String.valueOf(values.get(SASL_MECHANISM));
    String suggestion =
        Spelling.suggestion(mechanism.toUpperCase(Locale.ROOT), new TreeSet<>(MODULES.keySet()));
    if (!MODULES.containsKey(mechanism) && !suggestion.isEmpty()) {
      throw file.invalid(SASL_MECHANISM, "there is no such sasl.mechanism" + suggestion);
    }
    return mechanism;
  }

  private static RemoteException malformed(ProfileFile file, String mechanism, String example) {
    String given = file.values().get(SASL_JAAS_CONFIG);
    if (given == null) {
      return file.invalid(
          SASL_MECHANISM,
          "sasl.jaas.config is missing, and %s needs it; set it to %s"
              .formatted(mechanism, example));
    }
    String cause;
    if (given.matches("(?s)|(required|username|password)\\b.*")) {
      cause = "it does not begin with a login module";
    } else if (!given.endsWith(";")) {
      cause = "it does not end with ';', or is continued without a '\\' at the end of the line";
    } else {
      cause = "check its login module, the word 'required' and its quotes";
    }
    return file.invalid(
        SASL_JAAS_CONFIG,
        "sasl.jaas.config is malformed: %s; write it as %s".formatted(cause, example));
  }

  static @Nullable String option(JaasContext context, String name) {
    return JaasContext.configEntryOption(context.configurationEntries(), name, null);
  }
}
