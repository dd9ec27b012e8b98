/** Random faults under load, with checks of the recorded history. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.chaos;
