/** Folders, plans and undo, which use the store only through its API, as a client would. */
@SuppressWarnings("module") // the modules named in exports are built after this one
@org.jspecify.annotations.NullMarked
module io.raftkv.folders {
  requires transitive io.raftkv.application;
  requires static transitive org.jspecify;

  exports io.raftkv.application.folder to
      io.raftkv.adapters.http,
      io.raftkv.bootstrap.tools;
  exports io.raftkv.application.plan to
      io.raftkv.adapters.http;
  exports io.raftkv.application.undo to
      io.raftkv.adapters.http;
}
