/** Backups, the continuous backup, and the standby at a second site. */
@SuppressWarnings("module") // the modules named in exports are built after this one
@org.jspecify.annotations.NullMarked
module io.raftkv.recovery {
  requires transitive io.raftkv.application;
  requires static transitive org.jspecify;

  exports io.raftkv.application.archive to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.tools;
  exports io.raftkv.application.backup to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.tools;
  exports io.raftkv.application.backup.port to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.tools;
  exports io.raftkv.application.standby to
      io.raftkv.bootstrap;
}
