package io.raftkv.client.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.testing.FakeRaftKv;
import io.raftkv.formats.ConfigurationFile;
import io.raftkv.formats.Format;
import io.raftkv.formats.SpringFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.StringUtils;

/** A file, and its import through the starter, must bind equal objects under each profile. */
final class SameAsFileTest {
  private static final List<String> SCALARS =
      List.of(
          "blue",
          "010",
          "0x1F",
          "1.50",
          "1e3",
          "1_000",
          "yes",
          "Off",
          "~",
          "",
          "'no'",
          "\"a: b\"",
          "2027-01-05",
          "12:30",
          "a/b",
          "7");
  private static final List<String> NAMES =
      List.of(
          "a", "b-c", "Upper", "x.y", "404", "\"[/admin/**]\"", "\"[a.b]\"", "/api", "on", "1.5");
  private static final List<String> CONDITIONS =
      List.of("prod", "test", "\"!prod\"", "prod & test", "[test, other]");

  @TempDir Path directory;

  record Server(@Nullable String host, @Nullable List<String> tags) {}

  record Shop(
      @Nullable String colour,
      @Nullable List<String> admins,
      @Nullable List<Server> servers,
      @Nullable Map<String, String> roles) {}

  private static String any(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<String> someNames(Random random) {
    return NAMES.stream().filter(name -> random.nextInt(4) == 0).toList();
  }

  private static String yaml(Random random, boolean hasCondition) {
    StringBuilder text = new StringBuilder();
    if (hasCondition) {
      text.append(
          any(
              random,
              List.of(
                  "spring.config.activate.on-profile: ",
                  "spring:\n  config:\n    activate:\n      on-profile: ")));
      text.append(any(random, CONDITIONS)).append('\n');
    }
    text.append("shop:\n  colour: ")
        .append(random.nextInt(5) == 0 ? "{}" : any(random, SCALARS))
        .append('\n');
    if (random.nextBoolean()) {
      int admins = random.nextInt(12);
      text.append(admins == 0 ? "  admins: []\n" : "  admins:\n");
      IntStream.range(0, admins)
          .forEach(i -> text.append("    - ").append(any(random, SCALARS)).append('\n'));
    }
    if (random.nextBoolean()) {
      text.append("  servers:\n");
      IntStream.rangeClosed(0, random.nextInt(3))
          .forEach(
              i ->
                  text.append("    - host: ")
                      .append(any(random, SCALARS))
                      .append(
                          any(
                              random,
                              List.of("\n", "\n      tags: [x, 01]\n", "\n      tags: []\n"))));
    }
    List<String> names = someNames(random);
    text.append(names.isEmpty() ? any(random, List.of("", "  roles: {}\n")) : "  roles:\n");
    names.forEach(
        name ->
            text.append("    ")
                .append(name)
                .append(": ")
                .append(any(random, SCALARS))
                .append('\n'));
    return text.toString();
  }

  private static String properties(Random random, int number, boolean hasCondition) {
    StringBuilder text = new StringBuilder();
    if (hasCondition) {
      text.append("spring.config.activate.on-profile=")
          .append(any(random, List.of("prod", "!prod", "test,other")))
          .append('\n');
    }
    text.append("shop.colour = ")
        .append(any(random, SCALARS))
        .append(any(random, List.of("\n", " \\\n  more\n", "\\u00e9\n")));
    text.append(
        any(
            random,
            List.of(
                "",
                "shop.admins=a,b\n",
                "shop.admins[]=a, b,c\n",
                "shop.admins[0]=x\nshop.admins[1]=y\n")));
    text.append(any(random, List.of("", "shop.servers[0].host=h\nshop.servers[0].tags[0]=t\n")));
    text.append(
        any(random, List.of("", "shop.roles[/api/orders]=" + number + "\n", "shop.roles.a.b=c\n")));
    text.append(
        any(
            random,
            List.of(
                "",
                "",
                "# a comment\n#---\nshop.roles.d" + number + "=e\n",
                "! another sign\n",
                "#----\nshop.roles.f=g\n")));
    return text.toString();
  }

  private static Shop bind(String profiles, String... arguments) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
    ConfigurationPropertySources.attach(environment);
    ConfigDataEnvironmentPostProcessor.applyTo(
        environment, null, null, StringUtils.commaDelimitedListToSet(profiles));
    return Binder.get(environment).bindOrCreate("shop", Shop.class);
  }

  @Test
  void theStoreBindsWhatAFolderWithFilesOfProfilesBinds() throws IOException {
    try (FakeRaftKv store = FakeRaftKv.start();
        RaftKvClient client = store.clientBuilder().build()) {
      for (int seed = 0; seed < 10; seed++) {
        Random random = new Random(seed);
        Path files = directory.resolve("seed" + seed);
        Files.createDirectories(files.resolve("config"));
        SpringFolder folder = new SpringFolder();
        for (String name :
            SpringFolder.filesAmong(
                List.of(
                    "application.yml",
                    "application.properties",
                    "application-prod.yml",
                    "application-prod.properties",
                    "application-test.yml",
                    "config/application.yml",
                    "config/application-prod.yml"))) {
          Path file =
              Files.writeString(
                  files.resolve(name),
                  name.endsWith(".yml") ? yaml(random, false) : properties(random, 0, false));
          folder.add(
              name,
              (ConfigurationFile.Read)
                  ConfigurationFile.read(
                      SpringFolder.formatOf(name), Files.readAllBytes(file), 1 << 20));
        }
        String prefix = "shop" + seed + "/";
        folder
            .finish()
            .entries()
            .forEach(
                each ->
                    client.put(
                        prefix + new String(each.key(), UTF_8), new String(each.value(), UTF_8)));
        for (String profiles : List.of("", "prod", "prod,test", "test,prod")) {
          assertEquals(
              bind(
                  profiles,
                  "--spring.config.location=file:%1$s/;file:%1$s/config/".formatted(files)),
              bind(
                  profiles,
                  "--spring.config.import=raftkv:" + prefix,
                  "--raftkv.endpoints=" + store.endpoint()),
              "seed " + seed + ", profiles " + profiles);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SPRING", "YAML", "PROPERTIES"})
  void theStoreBindsWhatTheFileBinds(Format format) throws IOException {
    try (FakeRaftKv store = FakeRaftKv.start();
        RaftKvClient client = store.clientBuilder().build()) {
      for (int seed = 0; seed < Integer.getInteger("raftkv.files", 25); seed++) {
        Random random = new Random(seed);
        List<String> documents = new ArrayList<>();
        for (int i = 0, count = (format == Format.SPRING ? 1 : 2) + random.nextInt(3);
            i < count;
            i++) {
          boolean hasCondition = i == 1 || random.nextInt(i == 0 ? 6 : 2) == 0;
          documents.add(
              format == Format.PROPERTIES
                  ? properties(random, i, hasCondition)
                  : yaml(random, hasCondition));
        }
        String text = String.join(format == Format.PROPERTIES ? "#---\n" : "---\n", documents);
        Path file =
            Files.writeString(
                directory.resolve(format == Format.PROPERTIES ? "shop.properties" : "shop.yml"),
                text);
        String prefix = "shop" + seed + "/";
        ConfigurationFile read = ConfigurationFile.read(format, Files.readAllBytes(file), 1 << 20);
        assertInstanceOf(ConfigurationFile.Read.class, read, read + " in\n" + text)
            .entries()
            .forEach(
                each ->
                    client.put(
                        prefix + new String(each.key(), UTF_8), new String(each.value(), UTF_8)));
        for (String profiles : List.of("", "prod", "prod,test")) {
          assertEquals(
              bind(profiles, "--spring.config.import=file:" + file),
              bind(
                  profiles,
                  "--spring.config.import=raftkv:" + prefix,
                  "--raftkv.endpoints=" + store.endpoint()),
              "seed " + seed + ", profiles " + profiles + ":\n" + text);
        }
      }
    }
  }
}
