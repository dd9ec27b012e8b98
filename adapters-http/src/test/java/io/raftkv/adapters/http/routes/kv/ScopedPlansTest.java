package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plans of a user who may read only some keys. */
final class ScopedPlansTest extends LockedTestCase {
  private String ann = "";

  @BeforeEach
  void createUser() throws IOException {
    var _ = user("ann", Role.WRITE, Scope.of(List.of(Key.of("new/"))));
    ann = login("ann");
  }

  private JsonNode call(String path, String body, String... headers) throws IOException {
    return json(send("POST", path, body.replace('\'', '"'), headers));
  }

  private void batch(String operations, String... headers) throws IOException {
    JsonNode reply = call("/batch", "{'operations':[" + operations + "]}", headers);
    assertFalse(reply.has("error"), reply.toString());
  }

  private String undo(String change) throws IOException {
    JsonNode plan = call("/plan", "{'prefix':'','change':'" + change + "'}", ann);
    return plan.at("/refusal/code").asText() + plan.findValuesAsText("action");
  }

  @Test
  void aRenameFromOutsideOfTheScopesIsNotUndone() throws IOException {
    batch(
        "{'op':'put','key':'old/a','value':'1'},{'op':'put','key':'old/b','value':'2'}", AS_ADMIN);
    batch("{'op':'put','key':'new/a','value':'1'},{'op':'delete','key':'old/a'}", AS_ADMIN);
    assertEquals("hidden_rename[]", undo("2"));

    String id = call("/changes", "", AS_ADMIN).path("id").asText();
    batch("{'op':'put','key':'new/b','value':'2'}", AS_ADMIN, "X-Raft-Change: " + id);
    batch("{'op':'delete','key':'old/b'}", AS_ADMIN, "X-Raft-Change: " + id);
    assertEquals("hidden_rename[]", undo(id));
  }

  @Test
  void hiddenDeletionsOfOtherChangesDoNotCount() throws IOException {
    batch(
        "{'op':'put','key':'new/a','value':'1'},{'op':'put','key':'old/a','value':'1'}", AS_ADMIN);
    batch("{'op':'delete','key':'old/a'}", AS_ADMIN);
    assertEquals("[delete]", undo("1..2"));
  }

  @Test
  void aCopySaysThatItMayMissKeys() throws IOException {
    batch("{'op':'put','key':'new/a/x','value':'1'}", AS_ADMIN);
    assertFalse(
        call("/plan", "{'prefix':'new/b/','copy_of':'new/a/'}", ann)
            .path("partly_readable")
            .asBoolean());
    assertTrue(
        call("/plan", "{'prefix':'z','copy_of':'n'}", ann).path("partly_readable").asBoolean());
  }
}
