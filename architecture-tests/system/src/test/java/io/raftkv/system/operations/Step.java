package io.raftkv.system.operations;

import static io.raftkv.system.operations.Mistake.HALF_COPY;
import static io.raftkv.system.operations.Mistake.HIDDEN_TARGET;
import static io.raftkv.system.operations.Mistake.KILL;
import static io.raftkv.system.operations.Mistake.MISSING_SETTING;
import static io.raftkv.system.operations.Mistake.OLD_FOLDER;
import static io.raftkv.system.operations.Mistake.OLD_NODE;
import static io.raftkv.system.operations.Mistake.REPEAT;

import java.io.IOException;
import java.util.List;

/** A procedure of the manual or a fault of a machine, with the mistakes that it allows. */
enum Step {
  BACK_UP(KILL, REPEAT, MISSING_SETTING, HIDDEN_TARGET),
  RESTORE(KILL, REPEAT, OLD_FOLDER, HALF_COPY, MISSING_SETTING, HIDDEN_TARGET, OLD_NODE),
  RECOVER(KILL, REPEAT, OLD_FOLDER, HALF_COPY, MISSING_SETTING, OLD_NODE),
  CONVERT(KILL, REPEAT, OLD_FOLDER, HALF_COPY, OLD_NODE),
  MIGRATE(KILL, REPEAT, HALF_COPY, MISSING_SETTING),
  MOVE_NODE(KILL, OLD_FOLDER, HALF_COPY, MISSING_SETTING),
  REPLACE_MEMBER(KILL, REPEAT, OLD_FOLDER, OLD_NODE),
  REPLACE_DISK(KILL, MISSING_SETTING, OLD_NODE),
  REBUILD_STANDBY(KILL, REPEAT, MISSING_SETTING),
  PROMOTE(KILL, REPEAT, HIDDEN_TARGET, OLD_NODE),
  FAIL_OVER_AND_BACK(KILL, REPEAT, OLD_FOLDER),
  REVERT(KILL, REPEAT),
  ERASE(KILL, REPEAT),
  ROTATE_KEY(KILL, REPEAT, MISSING_SETTING),
  WRONG_CLOCK(KILL),
  SICK_DISK(KILL),
  HUNG_DATA_DISK(KILL),
  FORGET_SETTING(KILL),
  COPY_DIRECTORY(KILL),
  EXPIRING_AUTHORITY,
  WRONG_NODE,
  WRONG_SITE;

  @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
  private final List<Mistake> mistakes;

  Step(Mistake... mistakes) {
    this.mistakes = List.of(mistakes);
  }

  /** Returns whether the step can be taken now, and with this mistake. */
  boolean isPossible(Deployment deployment, Mistake mistake) {
    Site primary = deployment.primary();
    boolean hasPeers = primary.nodes().size() > 1;
    boolean encrypts = deployment.features().encryption();
    boolean fitsTool =
        (mistake != OLD_NODE || hasPeers) && (mistake != MISSING_SETTING || encrypts);
    return (mistake == Mistake.NONE || mistakes.contains(mistake))
        && switch (this) {
          case BACK_UP, REVERT, ERASE, WRONG_CLOCK, SICK_DISK, HUNG_DATA_DISK -> true;
          case EXPIRING_AUTHORITY -> primary.isCluster();
          case WRONG_NODE -> primary.nodes().size() > 2;
          case RESTORE, CONVERT -> fitsTool;
          case RECOVER -> fitsTool && primary.isCluster();
          case MIGRATE -> fitsTool && !primary.isCluster();
          case MOVE_NODE -> mistake != OLD_FOLDER || hasPeers || deployment.hasStandby();
          case REPLACE_MEMBER, REPLACE_DISK, FORGET_SETTING, COPY_DIRECTORY -> hasPeers;
          case REBUILD_STANDBY, PROMOTE, FAIL_OVER_AND_BACK, WRONG_SITE -> deployment.hasStandby();
          case ROTATE_KEY -> encrypts;
        };
  }

  /** Returns whether the primary's nodes can still read what was written before the step. */
  boolean keepsHistory(Mistake mistake) {
    return switch (this) {
      case BACK_UP, MOVE_NODE, REPLACE_MEMBER, REPLACE_DISK, REBUILD_STANDBY, ROTATE_KEY -> true;
      case WRONG_CLOCK, SICK_DISK, HUNG_DATA_DISK -> true;
      case FORGET_SETTING, COPY_DIRECTORY, EXPIRING_AUTHORITY, WRONG_NODE -> true;
      case REVERT -> mistake != KILL;
      case RESTORE, RECOVER, CONVERT, MIGRATE, PROMOTE, FAIL_OVER_AND_BACK, ERASE, WRONG_SITE ->
          false;
    };
  }

  void take(Deployment deployment, Mistake mistake) throws IOException {
    switch (this) {
      case BACK_UP -> new BackupSteps(deployment, mistake).backUp();
      case RESTORE -> new NewStoreSteps(deployment, mistake).restore();
      case RECOVER -> new NewStoreSteps(deployment, mistake).recover();
      case CONVERT -> new NewStoreSteps(deployment, mistake).convert();
      case MIGRATE -> new NewStoreSteps(deployment, mistake).migrate();
      case MOVE_NODE -> new NodeSteps(deployment, mistake).move();
      case REPLACE_MEMBER -> new NodeSteps(deployment, mistake).replaceMember();
      case REPLACE_DISK -> new NodeSteps(deployment, mistake).replaceDisk();
      case REBUILD_STANDBY -> new SiteSteps(deployment, mistake).rebuildStandby();
      case PROMOTE -> new SiteSteps(deployment, mistake).promote();
      case FAIL_OVER_AND_BACK -> new SiteSteps(deployment, mistake).failOverAndBack();
      case REVERT -> new DataSteps(deployment, mistake).revert();
      case ERASE -> new DataSteps(deployment, mistake).erase();
      case ROTATE_KEY -> new NodeSteps(deployment, mistake).rotateKey();
      case WRONG_CLOCK -> new SickSteps(deployment, mistake).wrongClock(anySite(deployment));
      case SICK_DISK -> new SickSteps(deployment, mistake).sickDisk(anySite(deployment));
      case HUNG_DATA_DISK -> new SickSteps(deployment, mistake).hungDataDisk(anySite(deployment));
      case FORGET_SETTING -> new OversightSteps(deployment, mistake).forgetSetting();
      case COPY_DIRECTORY -> new OversightSteps(deployment, mistake).copyDirectory();
      case EXPIRING_AUTHORITY -> new OversightSteps(deployment, mistake).expireAuthority();
      case WRONG_NODE -> new OversightSteps(deployment, mistake).confuseNodes();
      case WRONG_SITE -> new SiteSteps(deployment, mistake).confuseSites();
    }
  }

  private static Site anySite(Deployment deployment) {
    return Features.pick(deployment.random(), deployment.sites());
  }
}
