import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.EnclosingMethodAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipFile;

/**
 * The step of the build that changes single calls and modifiers in Ratis's classes, before our
 * classes are compiled. It always begins with the originals in the jars of its class path, so it
 * may run again. docs/adr/0001-ratis.md has the reasons for the changes.
 *
 * <p>The arguments are the file of checksums, the folder of classes, and the compiler's list of the
 * files that it has created there.
 */
final class PatchRatis {
  private static final String ROOT = "org/apache/ratis/";
  private static final String IMPL = "server/impl/";
  private static final String LOG = "server/raftlog/segmented/";

  /** The class files of Ratis, by their names below {@link #ROOT}. */
  private final SortedMap<String, byte[]> originals = new TreeMap<>();

  private final Map<String, byte[]> patched = new TreeMap<>();
  private final Set<String> pinned = new TreeSet<>();
  private final List<String> errors = new ArrayList<>();
  private int matches;

  public static void main(String[] arguments) throws Exception {
    PatchRatis ratis = new PatchRatis();
    ratis.readJars();
    ratis.compareChecksums(Path.of(arguments[0]));
    ratis.patch();
    ratis.patchThreads();
    ratis.patchEntries();
    if (!ratis.errors.isEmpty()) {
      ratis.errors.forEach(System.err::println);
      System.err.println("See \"Upgrade Ratis\" in docs/adr/0001-ratis.md.");
      System.exit(1);
    }
    if (ratis.write(Path.of(arguments[1]))) {
      // The compiler deletes the listed files, and an earlier build may have compiled one of these.
      Files.deleteIfExists(Path.of(arguments[2]));
    }
  }

  private void patch() {
    String files = "util/FileUtils";
    for (String call : List.of("createDirectories", "move", "delete", "deleteIfExists")) {
      redirect(files, call, "Files." + call, "util/SyncedFiles");
    }
    redirect(files, "newFileChannel", "FileChannel.open", "util/SyncedFiles");
    redirect(files, "truncateFile", "FileChannel.open", "util/SyncedFiles");
    redirect(files, "truncateFile", "FileChannel.truncate", "util/SyncedFiles");
    String atomic = "newOutputStreamForceAtClose";
    redirect(files, atomic, "FileUtils." + atomic, "util/SyncedFiles");

    String vote = IMPL + "VoteContext";
    redirect(vote, "recognizeCandidate", "VoteContext.checkConf", IMPL + "Votes");
    redirect(vote, "decideVote", "RaftConfigurationImpl.getPeer", IMPL + "Votes");
    clear(ACC_PRIVATE, vote, "impl", "candidateId");

    String view = IMPL + "LeaderElection$ServerInterface$1";
    String candidacy = IMPL + "Candidacy";
    redirect(view, "initElection", "ServerState.initElection", candidacy);
    redirect(view, "changeToLeader", "RaftServerImpl.changeToLeader", candidacy);
    redirect(view, "rejected", "RaftServerImpl.changeToFollowerAndPersistMetadata", candidacy);
    clear(ACC_PRIVATE, IMPL + "ServerState", "server");

    String server = IMPL + "RaftServerImpl";
    redirect(server, "changeToFollower", "ServerState.updateCurrentTerm", IMPL + "Terms");
    String members = IMPL + "Configurations";
    redirect(server, "appendEntriesAsync", "ServerState.updateConfiguration", members);
    redirect(server, "notifyTruncatedLogEntry", "ServerState.truncate", members);
    String store = "writeRaftConfiguration";
    redirect(IMPL + "ServerState", store, "RaftStorageImpl." + store, members);
    String first = "RaftStorageImpl.writeBootstrapConfiguration";
    redirect(IMPL + "ServerState", "initialize", first, members);

    clear(ACC_PRIVATE, IMPL + "LeaderStateImpl", "updateCommit", "updateSenders", "currentTerm");
    clear(ACC_PRIVATE, IMPL + "RaftServerImpl", "lifeCycle", "serverExecutor", "clientExecutor");
    clear(ACC_PRIVATE, IMPL + "RaftServerProxy", "implExecutor", "executor");
    clear(ACC_PRIVATE, LOG + "SegmentedRaftLog", "fileLogWorker");
    clear(ACC_PRIVATE, LOG + "LogSegment", "entryCache");
    clear(ACC_PRIVATE | ACC_FINAL, LOG + "LogSegment", "cacheLoader");
    String cache = LOG + "SegmentedRaftLogCache";
    redirect(cache, "loadSegment", "LogSegment.loadSegment", LOG + "SegmentIndexes");
    clear(ACC_PRIVATE, LOG + "LogSegment", "append");
  }

  private void patchThreads() {
    redirect("util/TimeoutTimer", "schedule", "TimeoutTimer.getTimer", IMPL + "Timeouts");
    redirect("util/TimeoutTimer", "schedule", "Timer.schedule", IMPL + "Timeouts");
    String timer = IMPL + "FollowerState";
    redirect(
        IMPL + "RoleInfo", "startFollowerState", "FollowerState.start", IMPL + "ElectionTimer");
    redirect(timer, "stopRunning", "FollowerState.interrupt", IMPL + "ElectionTimer");
    clear(ACC_PRIVATE, timer, "server", "stopped", "isRunning", "roleChangeChecking");

    String leader = IMPL + "LeaderStateImpl";
    String events = attach(leader, IMPL + "LeaderEvents");
    redirect(leader, "start", "LeaderStateImpl$EventProcessor.start", events);
    redirect(leader, "stop", "LeaderStateImpl$SenderList.stopAll", events);
    redirect(leader, ".*", "LeaderStateImpl$EventQueue.submit", events);
    clear(ACC_PRIVATE, leader, "server", "prepare", "checkStaging");

    String appender = "server/leader/LogAppenderDaemon";
    String appenders = attach(appender, "server/leader/AppenderThreads");
    redirect(appender, "tryToStart", "Daemon.start", appenders);
    redirect(appender, "tryToClose", "Daemon.interrupt", appenders);
    clear(ACC_PRIVATE, appender, "daemon", "logAppender");

    String updater = IMPL + "StateMachineUpdater";
    String applying = attach(updater, IMPL + "ApplyThreads");
    redirect(updater, "start", "Thread.start", applying);
    redirect(updater, "notifyUpdater", "AwaitForSignal.signal", applying);
    redirect(updater, "stopAndJoin", "Thread.join", applying);
    clear(ACC_PRIVATE, updater, "server", "state", "getLastAppliedIndex");
    clear(ACC_PRIVATE, updater, "reload", "applyLog", "shouldStop", "stop");

    String worker = LOG + "SegmentedRaftLogWorker";
    String workers = attach(worker, LOG + "LogWorkers");
    redirect(worker, "<init>", "ConcurrentUtils.newSingleThreadExecutor", workers);
    redirect(worker, "start", "ExecutorService.submit", workers);
    redirect(worker, "addIOTask", "DataBlockingQueue.offer", workers);
    redirect(worker, "run", "DataBlockingQueue.poll", workers);
    redirect(worker, "run", "SegmentedRaftLog$Task.failed", workers);
    redirect(worker, "close", "ConcurrentUtils.shutdownAndWait", workers);
    redirect(worker, "flushIfNecessary", "SegmentedRaftLogWorker.flushOutStream", workers);
    clear(ACC_PRIVATE, worker, "server", "workerThreadExecutor", "out", "raftLogMetrics");
  }

  private void patchEntries() {
    String server = IMPL + "RaftServerImpl";
    String responses = IMPL + "AppendResponses";
    redirect(server, "appendEntriesAsync", "CompletableFuture.whenCompleteAsync", responses);
    redirect(server, "appendEntriesAsync", "ServerState.updateCommitIndex", responses);

    String caches = IMPL + "ClientCaches";
    redirect(server, "writeAsyncImpl", "RetryCacheImpl.queryCache", caches);
    redirect(server, "replyPendingRequest", "RetryCacheImpl.getOrCreateEntry", caches);
    redirect(server, ".*", "WriteIndexCache.add", caches);
    String commits = "RaftServerImpl.getCommitInfos";
    redirect(server, "newReplyBuilder", commits, caches);
    String leader = IMPL + "LeaderStateImpl";
    redirect(leader, "newAppendEntriesRequestProto", commits, caches);
    redirect(leader, "commitIndexChanged", "LeaderStateImpl.getMajorityMin", caches);

    String buffers = LOG + "WriteBuffers";
    String output = LOG + "SegmentedRaftLogOutputStream";
    redirect(LOG + "SegmentedRaftLogWorker", "<init>", "ByteBuffer.allocateDirect", buffers);
    redirect(output, "write", "BufferedWriteChannel.writeToBuffer", buffers);
    clear(ACC_PRIVATE, LOG + "BufferedWriteChannel", "flushBuffer");
  }

  /**
   * Gives each object a field {@code hooks} with an object of our class, and returns that class.
   * Its constructor gets Ratis's object, at the end of that object's only constructor.
   */
  private String attach(String type, String hooks) {
    ClassModel model = read(type);
    ClassDesc self = model.thisClass().asSymbol();
    ClassDesc ours = ClassDesc.ofInternalName(ROOT + hooks);
    ClassTransform create =
        ClassTransform.transformingMethodBodies(
            method -> method.methodName().equalsString("<init>"),
            (code, element) -> {
              if (element instanceof ReturnInstruction) {
                code.aload(0).new_(ours).dup().aload(0);
                code.invokespecial(ours, "<init>", MethodTypeDesc.of(ConstantDescs.CD_void, self));
                code.putfield(self, "hooks", ours);
                matches++;
              }
              code.with(element);
            });
    var field = ClassTransform.endHandler(builder -> builder.withField("hooks", ours, ACC_FINAL));
    apply(model, create.andThen(field), "constructor");
    return hooks;
  }

  /**
   * Replaces a call in a method, or in its lambdas, by a call of the static method with the same
   * name in our class {@code hooks}. The hook gets the call's receiver and arguments. If an object
   * calls another class, the hook also gets that object; an anonymous one as its interface.
   */
  private void redirect(String type, String method, String call, String hooks) {
    ClassModel model = read(type);
    boolean isAnonymous =
        model.elementStream().anyMatch(EnclosingMethodAttribute.class::isInstance);
    ClassDesc self = (isAnonymous ? model.interfaces().getFirst() : model.thisClass()).asSymbol();
    ClassTransform change =
        (builder, member) -> {
          if (member instanceof MethodModel caller
              && caller
                  .methodName()
                  .stringValue()
                  .matches("(lambda\\$)?" + method + "(\\$\\d+)?")) {
            boolean hasThis = !caller.flags().has(AccessFlag.STATIC);
            builder.transformMethod(
                caller,
                MethodTransform.transformingCode(
                    (code, element) -> {
                      if (element instanceof InvokeInstruction found && call.equals(name(found))) {
                        boolean passesThis = hasThis && !found.owner().equals(model.thisClass());
                        callHook(code, found, hooks, passesThis ? List.of(self) : List.of());
                      } else {
                        code.with(element);
                      }
                    }));
          } else {
            builder.with(member);
          }
        };
    apply(model, change, "call of " + call + " in " + method);
  }

  private static String name(InvokeInstruction call) {
    return call.owner().asSymbol().displayName() + "." + call.name();
  }

  private void callHook(
      CodeBuilder code, InvokeInstruction call, String hooks, List<ClassDesc> caller) {
    List<ClassDesc> parameters = new ArrayList<>(call.typeSymbol().parameterList());
    if (call.opcode() != Opcode.INVOKESTATIC) {
      parameters.addFirst(
          isPrivate(call.owner()) ? ConstantDescs.CD_Object : call.owner().asSymbol());
    }
    if (parameters.addAll(caller)) {
      code.aload(code.receiverSlot());
    }
    code.invokestatic(
        ClassDesc.ofInternalName(ROOT + hooks),
        call.name().stringValue(),
        MethodTypeDesc.of(call.typeSymbol().returnType(), parameters));
    matches++;
  }

  /** Returns whether this is a private class of Ratis, which a hook can only take as an object. */
  private boolean isPrivate(ClassEntry type) {
    byte[] file = originals.get(type.asInternalName().replace(ROOT, ""));
    return file != null
        && ClassFile.of().parse(file).findAttribute(Attributes.innerClasses()).stream()
            .flatMap(nested -> nested.classes().stream())
            .anyMatch(nested -> nested.innerClass().equals(type) && nested.has(AccessFlag.PRIVATE));
  }

  /** Removes modifiers from fields and methods, so that our classes in the package can use them. */
  private void clear(int flags, String type, String... names) {
    for (String name : names) {
      ClassTransform change =
          (builder, member) -> {
            if (member instanceof FieldModel field && field.fieldName().equalsString(name)) {
              int kept = field.flags().flagsMask() & ~flags;
              builder.transformField(field, (copy, part) -> copy.with(part).withFlags(kept));
              matches++;
            } else if (member instanceof MethodModel method
                && method.methodName().equalsString(name)) {
              int kept = method.flags().flagsMask() & ~flags;
              builder.transformMethod(method, (copy, part) -> copy.with(part).withFlags(kept));
              matches++;
            } else {
              builder.with(member);
            }
          };
      apply(read(type), change, "member " + name);
    }
  }

  private ClassModel read(String type) {
    if (!pinned.contains(outermost(type)) || !originals.containsKey(type)) {
      throw new IllegalArgumentException(type + " does not exist, or has no checksum");
    }
    return ClassFile.of().parse(patched.getOrDefault(type, originals.get(type)));
  }

  private void apply(ClassModel model, ClassTransform change, String point) {
    String type = model.thisClass().asInternalName().substring(ROOT.length());
    matches = 0;
    patched.put(type, ClassFile.of().transformClass(model, change));
    if (matches == 0) {
      errors.add(type + " has no " + point);
    }
  }

  private void readJars() throws IOException {
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (new File(path).getName().matches("ratis-(common|server)-.*\\.jar")) {
        try (ZipFile jar = new ZipFile(path)) {
          for (var entry : jar.stream().toList()) {
            if (entry.getName().startsWith(ROOT) && entry.getName().endsWith(".class")) {
              String type = entry.getName().substring(ROOT.length()).replace(".class", "");
              originals.put(type, jar.getInputStream(entry).readAllBytes());
            }
          }
        }
      }
    }
  }

  private void compareChecksums(Path file) throws Exception {
    for (String line : Files.readAllLines(file)) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String type = line.substring(line.lastIndexOf(' ') + 1);
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        withNested(type).values().forEach(digest::update);
        String actual = HexFormat.of().formatHex(digest.digest()) + " " + type;
        if (!line.equals(actual)) {
          errors.add("This class differs from " + file.getFileName() + ": " + actual);
        }
        pinned.add(type);
      }
    }
  }

  /** Writes the patched classes with their nested ones, and returns whether a file has changed. */
  private boolean write(Path folder) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    patched.keySet().forEach(type -> classes.putAll(withNested(type)));
    classes.putAll(patched);
    boolean hasChanged = false;
    for (var type : classes.entrySet()) {
      Path file = folder.resolve(ROOT + type.getKey() + ".class");
      if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), type.getValue())) {
        Files.write(file, type.getValue());
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  private Map<String, byte[]> withNested(String type) {
    return originals.subMap(type, type + (char) ('$' + 1));
  }

  private static String outermost(String type) {
    return type.split("\\$")[0];
  }
}
