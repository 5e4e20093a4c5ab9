"""An Ansible module that runs raftkvctl and returns its JSON result."""

import json

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: raftkvctl
short_description: Run a raftkvctl command
description:
  - Runs a command that is safe to repeat, and reports a change if the command does. In check mode, it passes C(--dry-run).
options:
  argv:
    description: The command and its arguments.
    type: list
    elements: str
    required: true
  context:
    description: The name of the context.
    type: str
  confirm:
    description: The name that confirms a change, if the command asks for one.
    type: str
  query:
    description: Whether the command has no plan to confirm. A query also runs in check mode.
    type: bool
    default: false
"""

RETURN = """
rc:
  description: The exit code.
  type: int
code:
  description: The error's stable code, such as C(UNREACHABLE).
  type: str
result:
  description: The command's JSON result, or its plan in check mode.
  type: dict
"""

CONFIRMATION_NEEDED = 13


def command_line(module):
    options = module.params
    line = [module.get_bin_path("raftkvctl", required=True), *options["argv"], "--output=json", "--quiet", "--no-input"]
    if options["context"]:
        line.append("--context=" + options["context"])
    if not options["query"]:
        line.append("--dry-run" if module.check_mode else "--yes")
        if options["confirm"]:
            line.append("--confirm=" + options["confirm"])
    return line


def json_object(text):
    try:
        value = json.loads(text)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def main():
    module = AnsibleModule(
        argument_spec={
            "argv": {"type": "list", "elements": "str", "required": True},
            "context": {"type": "str"},
            "confirm": {"type": "str"},
            "query": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    status, stdout, stderr = module.run_command(command_line(module), expand_user_and_vars=False)

    # With --quiet, stderr has only the warnings, followed by one JSON object if the command failed.
    warnings = stderr.splitlines()
    error = json_object(warnings[-1]) if warnings else {}
    for warning in warnings[:-1] if error else warnings:
        module.warn(warning)

    result = json_object(stdout)
    changed = result.get("changed") is True
    if status == 0:
        module.exit_json(changed=changed, rc=status, result=result)
    remedy = "add -e raftkv_confirm=CLUSTER_NAME" if status == CONFIRMATION_NEEDED else error.get("remedy")
    message = error.get("error", "raftkvctl exited with code %d" % status)
    module.fail_json(msg=message, remedy=remedy, changed=changed, rc=status, code=error.get("code"), result=result)


if __name__ == "__main__":
    main()
