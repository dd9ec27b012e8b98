package io.raftkv.client.cli.context;

import io.raftkv.client.cli.transport.CommandChange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.IGetter;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/**
 * A builder of picocli's model of a command, in place of annotations. The JVM generates a class for
 * each type of annotation that is read, which no AOT cache holds. That would add half to the time
 * of the commands that scripts call most, so these commands and the common options use this class.
 *
 * <p>Each argument has the value that it holds unless it is given, and a setter of its field.
 */
public final class CommandModel {
  private final CommandSpec spec;
  private ScopeType scope = ScopeType.LOCAL;

  /** Begins the model of a command, which picocli runs if it is a {@link Runnable}. */
  public CommandModel(Object command, String name, String... description) {
    spec = CommandSpec.wrapWithoutInspection(command).name(name);
    spec.usageMessage().description(description);
  }

  /** Adds picocli's standard options for help to a command, unless it uses one of their names. */
  public static void addHelp(CommandSpec command) {
    for (String name : List.of("-h", "--help", "-V", "--version")) {
      if (command.optionsMap().containsKey(name)) {
        return;
      }
    }
    command.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("Show this help message and exit.")
            .build());
    command.addOption(
        OptionSpec.builder("-V", "--version")
            .versionHelp(true)
            .description("Print version information and exit.")
            .build());
  }

  /** Makes the options that are added from now on apply to all subcommands as well. */
  CommandModel common() {
    scope = ScopeType.INHERIT;
    return this;
  }

  /** Adds an option without a value. */
  public CommandModel flag(
      String name, boolean value, Consumer<Boolean> setter, String description) {
    return option(name, "", boolean.class, value, setter, description);
  }

  /** Adds an option whose value the help shows as {@code label}. */
  public <T> CommandModel option(
      String name,
      String label,
      Class<T> type,
      @Nullable T value,
      Consumer<T> setter,
      String description) {
    return option(name, label, type, value, setter, description, null);
  }

  /** Adds an option with the values that completion offers, or null for none. */
  <T> CommandModel option(
      String name,
      String label,
      Class<T> type,
      @Nullable T value,
      Consumer<T> setter,
      String description,
      @Nullable List<String> candidates) {
    Binding binding = new Binding(value, setter);
    spec.addOption(
        OptionSpec.builder(name.split(", ", -1))
            .paramLabel(label)
            .type(type)
            .description(description)
            .completionCandidates(candidates)
            .scopeType(scope)
            .initialValue(value)
            .getter(binding)
            .setter(binding)
            .build());
    return this;
  }

  /** Adds the next parameter. Its field is set to null while the parameter is not given. */
  public CommandModel parameter(
      String label, boolean required, Consumer<String> setter, String description) {
    return add(
        PositionalParamSpec.builder()
            .index(Integer.toString(spec.positionalParameters().size()))
            .arity(required ? "1" : "0..1")
            .type(String.class),
        label,
        required,
        new Binding(null, setter),
        description);
  }

  /** Adds a list that takes all parameters. */
  public CommandModel parameters(
      String label, boolean required, Consumer<List<String>> setter, String description) {
    return add(
        PositionalParamSpec.builder()
            .arity(required ? "1..*" : "0..*")
            .type(List.class)
            .auxiliaryTypes(String.class),
        label,
        required,
        new Binding(List.of(), setter),
        description);
  }

  private CommandModel add(
      PositionalParamSpec.Builder parameter,
      String label,
      boolean required,
      Binding binding,
      String description) {
    parameter.paramLabel(label).required(required).description(description);
    spec.addPositional(
        parameter.initialValue(binding.value).getter(binding).setter(binding).build());
    return this;
  }

  public CommandSpec spec() {
    return spec;
  }

  /** The value of an argument, which is passed on to its field. */
  // picocli's interfaces take any type, and it passes only the type of the argument.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static final class Binding implements IGetter, ISetter {
    private final Consumer<?> setter;
    private @Nullable Object value;

    Binding(@Nullable Object value, Consumer<?> setter) {
      this.value = value;
      this.setter = setter;
    }

    @Override
    public <T> @Nullable T get() {
      return (T) value;
    }

    @Override
    public <T> @Nullable T set(T given) {
      T before = get();
      value = given;
      ((Consumer<T>) setter).accept(given);
      return before;
    }
  }

  /** Adds the option for the message of the command's change. */
  public CommandModel message(Consumer<String> setter) {
    String names = CommandChange.SHORT_OPTION + ", " + CommandChange.OPTION;
    return option(names, "TEXT", String.class, "", setter, CommandChange.HELP);
  }
}
