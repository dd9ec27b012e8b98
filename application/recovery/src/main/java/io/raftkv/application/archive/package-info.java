/**
 * The continuous backup: the change log in files beside the full backups, for a restore to any
 * moment. A {@link Chain} is a folder with an unbroken part of the change log. A {@link Branch} is
 * a sequence of files in a chain, of which each continues the one before.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code ArchiveCatalog} notes each full backup's position in the change log.
 *   <li>{@code Archiver} on the first group's leader reads the records after the chain's last file,
 *       or after a full backup. {@code ChainWriter} stores a file every 2 seconds, or every 10 when
 *       idle. A file's name has its number, a random id and its parent's id ({@code ChangeFile}).
 *   <li>If the history has dropped records that the chain lacks, {@code Archiver} begins a new
 *       chain with a new full backup. The moments in that gap cannot be restored.
 *   <li>{@code ChainCheck} verifies that a full backup and all later files exist with their sizes.
 *       {@code ArchiveCleaner} removes the files that no moment of the retention window needs.
 *   <li>For a restore, {@code RestorePoints} finds the newest full backup before the moment, and
 *       the first file that reaches beyond it. {@code Replay} reads the records in between.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * A restore gives a full backup and an unbroken sequence of later records, or it fails. Files never
 * change, and each names the positions at which it begins and ends, which {@code Replay} checks. A
 * new leader continues after the last stored file, so a crash leaves no gap while the history has
 * the records. The random ids keep two writers from overwriting each other's files.
 *
 * <p>A copied or rolled-back store can add a branch with other writes. An archiver that notices
 * this stores a {@code ForkNote}. Then no file is removed, and a restore must name a branch.
 *
 * <h2>Example</h2>
 *
 * A full backup has revision 100. Leader A is deposed during an upload, and B continues after aa.
 *
 * <pre>
 * number  id  parent  revisions   reaches   writer
 * 0       aa  none    101 to 110  09:00:02  A
 * 1       bb  aa      111 to 120  09:00:04  A, whose upload ends after B has listed the files
 * 1       cc  aa      111 to 125  09:00:05  B
 * 2       dd  cc      126 to 130  09:00:07  B
 * </pre>
 *
 * A restore to 09:00:06 ends in dd. That file's parent is cc, so bb is ignored. The restore applies
 * aa, cc, and the records of dd up to 09:00:06. B's store has bb's writes, so bb is no fork.
 */
package io.raftkv.application.archive;
