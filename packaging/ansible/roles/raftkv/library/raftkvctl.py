"""An Ansible module that runs raftkvctl and returns its JSON result."""

import json

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: raftkvctl
short_description: Run a raftkvctl command
description:
  - Runs a command that is safe to repeat, and reports a change if the command does. In check mode, it passes C(--dry-run).
  - In diff mode, it shows the command's plan.
options:
  argv:
    description: The command and its arguments.
    type: list
    elements: str
    required: true
  options:
    description:
      - Further options, by their names without the dashes. C(true) passes a flag, and C(false) or an empty value nothing.
      - A list repeats the option. A mapping repeats it with C(KEY=VALUE), where any value but a string is JSON.
    type: dict
    default: {}
  context:
    description: The name of the context.
    type: str
  confirm:
    description: The name that confirms a change, if the command asks for one.
    type: str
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
TOLERANCE_OPTION = "--accept-lower-tolerance"


def arguments(name, value):
    if isinstance(value, dict):
        value = ["%s=%s" % (key, each if isinstance(each, str) else json.dumps(each)) for key, each in value.items()]
    if isinstance(value, list):
        return ["--%s=%s" % (name, each) for each in value]
    if value is True:
        return ["--" + name]
    return ["--%s=%s" % (name, value)] if value else []


def json_object(text):
    try:
        value = json.loads(text)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def run(module, mode):
    """Returns the exit code, the result, the error and the warnings."""
    params = module.params
    line = [module.get_bin_path("raftkvctl", required=True), *params["argv"], "--output=json", "--quiet", "--no-input", mode]
    for name, value in {**params["options"], "context": params["context"], "confirm": params["confirm"]}.items():
        line += arguments(name, value)
    status, stdout, stderr = module.run_command(line, expand_user_and_vars=False)

    # With --quiet, stderr has only the warnings, followed by one JSON object if the command failed.
    warnings = stderr.splitlines()
    error = json_object(warnings[-1]) if warnings else {}
    return status, json_object(stdout), error, warnings[:-1] if error else warnings


def plan_text(plan):
    consequences = ["  - " + each for each in plan["consequences"]]
    steps = ["  %d. %s" % each for each in enumerate(plan["descriptions"], 1)]
    return "\n".join([plan["title"], *consequences, *steps, ""])


def remedy_of(status, error):
    """Returns the error's remedy, with the role's variables in place of the options that they pass."""
    if status == CONFIRMATION_NEEDED:
        return "add -e raftkv_confirm=CLUSTER_NAME"
    return (error.get("remedy") or "").replace(TOLERANCE_OPTION, "-e raftkv_accept_lower_tolerance=true")


def main():
    module = AnsibleModule(
        argument_spec={
            "argv": {"type": "list", "elements": "str", "required": True},
            "options": {"type": "dict", "default": {}},
            "context": {"type": "str"},
            "confirm": {"type": "str"},
        },
        supports_check_mode=True,
    )
    plan = run(module, "--dry-run")[1] if module._diff and not module.check_mode else None
    status, result, error, warnings = run(module, "--dry-run" if module.check_mode else "--yes")
    for warning in warnings:
        module.warn(warning)

    outcome = {"changed": result.get("changed") is True, "rc": status, "result": result}
    plan = result if module.check_mode else plan
    if plan and plan.get("descriptions"):
        outcome["diff"] = {"prepared": plan_text(plan)}
    if status == 0:
        module.exit_json(**outcome)
    message = error.get("error", "\n".join(["raftkvctl exited with code %d" % status, *warnings]))
    remedy = remedy_of(status, error)
    module.fail_json(msg=message + ("\ntry: " + remedy if remedy else ""), code=error.get("code", ""), **outcome)


if __name__ == "__main__":
    main()
