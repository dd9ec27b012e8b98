package io.raftkv.client.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.embedded.EmbeddedRaftKv;
import io.raftkv.embedded.RaftKvExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

/** The manual's recipe for a test of Spring Boot with an embedded server. */
final class EmbeddedRecipeIT {
  @Nested
  @ContextConfiguration(classes = StarterTest.Application.class)
  @ExtendWith(RaftKvExtension.class)
  @SpringBootTest(properties = "spring.config.import=raftkv:config/shop/")
  @DirtiesContext
  class ShopTest {
    @BeforeAll
    static void fill(EmbeddedRaftKv store) {
      store.client().put("config/shop/colour", "blue");
      System.setProperty("raftkv.endpoints", store.grpcAddresses().get(0));
    }

    @AfterAll
    static void forget() {
      System.clearProperty("raftkv.endpoints");
    }

    @Test
    void hasTheImportedColour(@Value("${colour}") String colour) {
      assertEquals("blue", colour);
    }
  }

  @Test
  void theManualHasThisRecipe() throws IOException {
    String manual = Files.readString(Path.of("../../docs/spring.md"));
    String recipe = manual.substring(manual.indexOf("@ExtendWith"), manual.lastIndexOf("```"));
    String source =
        Files.readString(Path.of("src/test/java/io/raftkv/client/spring/EmbeddedRecipeIT.java"));
    assertTrue(source.replaceAll("\\s", "").contains(recipe.replaceAll("\\s", "")), recipe);
  }
}
