package io.floe.multijvm.check;

import static io.floe.multijvm.check.SchemaCheck.BY_ID;
import static io.floe.multijvm.check.SchemaCheck.BY_VERSION;
import static io.floe.multijvm.check.SchemaCheck.FINAL;
import static io.floe.multijvm.check.SchemaCheck.REGISTER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SchemaCheckTest {
  private static final String FIRST = "a:1:7:s1";

  private final Doctored history = new Doctored();

  private void register(int node, String subject, String schema, String entry) {
    history.ok(history.begin(node, REGISTER, subject, schema), entry);
  }

  private List<String> rules() {
    return SchemaCheck.findings(history.events()).stream().map(Finding::rule).distinct().toList();
  }

  private List<String> rulesAfterListing(String entries) {
    history.read(1, FINAL, "registry", entries);
    return rules();
  }

  @Test
  void acceptsRepeatedRegistrationsAndOneIdInTwoSubjects() {
    register(1, "a", "s1", FIRST);
    register(2, "a", "s1", FIRST);
    register(2, "b", "s2", "b:1:8:s2");
    register(3, "b", "s1", "b:2:7:s1");
    history.read(3, BY_ID, "7", "s1").read(2, BY_VERSION, "b:2", "b:2:7:s1");

    assertThat(rulesAfterListing(FIRST + " b:1:8:s2 b:2:7:s1")).isEmpty();
  }

  @Test
  void aRegistrationWithAnUnknownOutcomeMayAppearOrNot() {
    history.unknown(history.begin(1, REGISTER, "a", "s1"));
    history.unknown(history.begin(1, REGISTER, "a", "s2"));
    history.read(2, BY_ID, "7", "");

    assertThat(rulesAfterListing(FIRST)).isEmpty();
  }

  @Test
  void aLookupThatBeganBeforeTheAcknowledgementMayMiss() {
    long lookup = history.begin(2, BY_ID, "7", "");
    register(1, "a", "s1", FIRST);
    history.ok(lookup, "");

    assertThat(rulesAfterListing(FIRST)).isEmpty();
  }

  @Test
  void findsAnIdWithTwoSchemas() {
    register(1, "a", "s1", FIRST);
    register(2, "b", "s2", "b:1:7:s2");

    assertThat(rulesAfterListing(FIRST + " b:1:7:s2")).containsExactly("id reused");
  }

  @Test
  void findsANodeThatServesAnotherSchemaForAnId() {
    register(1, "a", "s1", FIRST);
    history.unknown(history.begin(1, REGISTER, "a", "s2"));
    history.read(2, BY_ID, "7", "s2");

    assertThat(rulesAfterListing(FIRST)).containsExactly("id reused");
  }

  @Test
  void findsASchemaWhoseIdChanges() {
    register(1, "a", "s1", FIRST);

    assertThat(rulesAfterListing("a:1:8:s1")).containsExactly("id changed");
  }

  @Test
  void findsAVersionWithTwoSchemas() {
    register(1, "a", "s1", FIRST);
    register(2, "a", "s2", "a:1:8:s2");

    assertThat(rulesAfterListing(FIRST)).containsExactly("version reused");
  }

  @Test
  void findsASchemaThatWasRegisteredTwice() {
    register(1, "a", "s1", FIRST);
    register(2, "a", "s1", "a:2:7:s1");

    assertThat(rulesAfterListing(FIRST + " a:2:7:s1")).containsExactly("version changed");
  }

  @Test
  void findsANodeThatLacksAnAcknowledgedId() {
    register(1, "a", "s1", FIRST);
    history.read(2, BY_ID, "7", "");

    assertThat(rulesAfterListing(FIRST)).containsExactly("lost");
  }

  @Test
  void findsANodeThatLacksAnAcknowledgedVersion() {
    register(1, "a", "s1", FIRST);
    history.read(2, BY_VERSION, "a:1", "");

    assertThat(rulesAfterListing(FIRST)).containsExactly("lost");
  }

  @Test
  void findsAVersionThatOneNodeLacksAtTheEnd() {
    register(1, "a", "s1", FIRST);
    history.read(2, FINAL, "registry", "");

    assertThat(rulesAfterListing(FIRST)).containsExactly("lost");
  }

  @Test
  void findsAVersionThatWasOnlyReadAndIsGone() {
    history.unknown(history.begin(1, REGISTER, "a", "s1"));
    history.read(2, BY_VERSION, "a:1", FIRST);

    assertThat(rulesAfterListing("")).containsExactly("lost");
  }

  @Test
  void findsASchemaThatNoNodeWasGiven() {
    history.fail(history.begin(1, REGISTER, "a", "s1"), "unreachable");

    assertThat(rulesAfterListing(FIRST)).containsExactly("foreign");
  }

  @Test
  void findsAnAlteredSchema() {
    history.read(2, BY_ID, "7", "altered");

    assertThat(rulesAfterListing("")).containsExactly("foreign");
  }

  @Test
  void findsARegistrationThatIsAnsweredWithAnotherSchema() {
    register(1, "a", "s1", FIRST);
    register(2, "a", "s2", FIRST);

    assertThat(rulesAfterListing(FIRST)).containsExactly("misanswered");
  }

  @Test
  void findsALookupThatIsAnsweredWithAnotherVersion() {
    register(1, "a", "s1", FIRST);
    history.read(2, BY_VERSION, "a:2", FIRST);

    assertThat(rulesAfterListing(FIRST)).containsExactly("misanswered");
  }

  @Test
  void requiresAFinalListing() {
    register(1, "a", "s1", FIRST);

    assertThat(rules()).containsExactly("unread");
  }
}
