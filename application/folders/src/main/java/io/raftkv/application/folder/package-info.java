/** Key listings in which a folder, that is a common prefix, stands for all its keys. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.folder;
