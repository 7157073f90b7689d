/**
 * Runs the commands with which a store is backed up and restored (`PodSpec.backup`), and carries the backup from node to node. In between
 * it is kept in the memory of this process, where no fault reaches it.
 *
 * A command can run only in a running container. So `restore` builds the new data in a hidden folder of the data volume, and the holder
 * moves it into place when the node is dead.
 */
import { present } from '../../../base/assert.ts';
import type { NodeName } from '../../../base/names.ts';
import { hide } from '../../../base/secrets/secrets.ts';
import type { BackupControl, CommandControl } from '../../cluster.ts';
import { outcomeOf } from '../../command-result.ts';
import type { ContainerFiles, FolderCopy } from '../container/container-files.ts';
import type { BackupCommands } from '../spec.ts';
import { holderData } from './holder.ts';
import type { Pod } from './pod.ts';

interface Controls {
  readonly commands: CommandControl;
  readonly files: ContainerFiles;
}

const backupFolder = '/tmp/ordeal-backup';
const restoredName = '.ordeal-restored';
const restoredInHolder = `${holderData}/${restoredName}`;

export function backupControl(find: (node: NodeName) => Pod, { commands, files }: Controls): BackupControl {
  /** The backup that began last. It has no copy until it is complete. */
  let last: { copy?: FolderCopy } = {};
  const commandsOf = (node: NodeName): BackupCommands => present(find(node).parts.spec.backup);
  const inHolder = (node: NodeName, script: string): Promise<string> => find(node).parts.holder.shell.run(script);

  async function run(node: NodeName, command: string, deadlineMs: number): Promise<void> {
    const { path } = present(find(node).parts.spec.data);
    const environment = { ORDEAL_BACKUP: backupFolder, ORDEAL_RESTORED: `${path}/${restoredName}` };
    const result = await commands.run(node, command, deadlineMs, { environment });
    if (result.code !== 0) throw new Error(hide(`\`${command}\` ${outcomeOf(result)}`));
  }
  return {
    hasBackup: () => last.copy !== undefined,
    async take(node, deadlineMs) {
      const backup: typeof last = {};
      last = backup;
      await run(node, emptying('"$ORDEAL_BACKUP"'), deadlineMs);
      await run(node, commandsOf(node).take, deadlineMs);
      const copy = await files.copyOut(node, backupFolder);
      if (copy.bytes === 0) throw new Error('the command take succeeded, but wrote nothing to $ORDEAL_BACKUP');
      backup.copy = copy;
      return copy.bytes;
    },
    async unpack(node, deadlineMs) {
      await run(node, emptying('"$ORDEAL_BACKUP" "$ORDEAL_RESTORED"'), deadlineMs);
      await files.copyIn(node, backupFolder, present(last.copy));
      await run(node, commandsOf(node).restore, deadlineMs);
      if ((await inHolder(node, `ls -A ${restoredInHolder}`)).trim() === '')
        throw new Error('the command restore succeeded, but wrote nothing to $ORDEAL_RESTORED');
    },
    async install(node) {
      const steps = [
        `find ${holderData} -mindepth 1 -maxdepth 1 ! -name ${restoredName} -exec rm -rf {} +`,
        `find ${restoredInHolder} -mindepth 1 -maxdepth 1 -exec mv -t ${holderData} {} +`,
        `rmdir ${restoredInHolder}`,
        // Otherwise a loss of power could take the restored files, and the store would be blamed.
        `sync --file-system ${holderData}`,
        `find ${holderData} -type f | wc -l`,
      ];
      return Number(await inHolder(node, steps.join(' && ')));
    },
  };
}

function emptying(folders: string): string {
  return `rm -rf ${folders} && mkdir -p ${folders}`;
}
