/** The commands that show an operator why a store is slow or full. */
package io.raftkv.client.cli.command.diagnosis;
