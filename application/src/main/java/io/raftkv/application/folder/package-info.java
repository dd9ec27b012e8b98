/** Lists in which a folder stands for all its keys. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.folder;
