"""Turns an answer into what is recorded of it: what may differ becomes a placeholder, sentences are marked as such."""
import json
import re
import socket

WIDTH = 110

# Figures of the machine and of the moment.
VARYING = re.compile(r"oldest|newest|age_s|elapsed_s|cpu_s|wait_\w+_s|start_s|clock_\w+|memory_peak_bytes|disk_free_bytes|"
                     r"unit_hours|promises_\w+|expected_delay_s|modified_ns|changed_ns|inode|"
                     r"estimated_\w+|billed_unit_hours")
# Null or a value, as the moment has it.
PASSING = re.compile(r"expected_start|next(_code|_values)?|rtt_s|copy_at")


def mask_text(text, world, user=r"\b{}\b"):
    text = text.replace(world.folder, "<folder>").replace(world.release, "<folder>")
    text = re.sub(rf"\b{re.escape(socket.gethostname())}\b", "<id>", text)
    text = re.sub(r"(127\.0\.0\.1|localhost):\d+", r"\1:<port>", text)
    text = re.sub(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?Z?", "<time>", text)
    text = re.sub(r"\b(?!\d+\b)[0-9a-f]{8,}\b", "<id>", text)
    return re.sub(user.format(re.escape(world.user)), "<user>", text)


def is_sentence(value, name):
    """For people. Words for programs have no spaces; reasons begin with a capital letter, as in AwaitingHost(taihu)."""
    return " " in value or name == "where" and value or name == "reason" and value[:1].islower()


def without_estimates(note):
    """How a choice was made: its figures, and what the score is the sum of, are this site's opinion."""
    if isinstance(note, dict):
        return {key: {} if key == "terms" else without_estimates(item) for key, item in note.items()}
    if isinstance(note, list):
        return [without_estimates(item) for item in note]
    return "<number>" if isinstance(note, (int, float)) else note


def without_uncoded_reasons(value):
    """A reason that is only `said` may get a code of its own."""
    names = [name.removesuffix("code") for name, item in value.items() if name.endswith("code") and item == "said"]
    return value | {name + part: "<any>" for name in names for part in ("code", "values")}


def mask_value(value, world, name=""):
    if PASSING.fullmatch(name):
        return "<any>"
    if isinstance(value, dict):
        value = without_uncoded_reasons(value)
        return {key: mask_value(without_estimates(item) if key == "note" else item, world, key)
                for key, item in value.items()}
    if isinstance(value, list):
        return [mask_value(item, world, name) for item in value]
    if isinstance(value, (int, float)) and not isinstance(value, bool) and VARYING.fullmatch(name):
        return "<number>"
    if name in ("version", "client", "token", "line") and isinstance(value, str):
        return "<id>"
    if isinstance(value, str):
        return "<text>" if is_sentence(value, name) else mask_text(value, world)
    return value


def json_lines(value, indent="", lead=""):
    """JSON in lines of a readable width: what is short shares one."""
    flat = lead + json.dumps(value, ensure_ascii=False)
    if not isinstance(value, (dict, list)) or len(indent) + len(flat) < WIDTH:
        return [indent + flat]
    begin, end = "{}" if isinstance(value, dict) else "[]"
    named = ((f'"{name}": ', item) for name, item in value.items()) if begin == "{" else (("", item) for item in value)
    items = list(named)
    lines = [indent + lead + begin]
    room = False  # whether the last line takes more
    for at, (name, item) in enumerate(items):
        made = json_lines(item, indent + "  ", name)
        made[-1] += "," if at + 1 < len(items) else ""
        short = len(made) == 1
        if room and short and len(lines[-1]) + len(made[0].strip()) < WIDTH:
            lines[-1] += " " + made[0].strip()
        else:
            lines += made
        room = short
    return [*lines, indent + end]


# Whose answers programs read character by character.
EXACT = re.compile(r"\bs(queue|info|cancel|batch|acct|acctmgr|alloc|control|eff|run|stat)\b|hansa logs|--parsable|"
                   r"(^|; |&& )(cat|ls|find|for|grep|wc|while)\b|\| *(field|grep|head|tail|wc|cut|sort)\b")


def cell_line(cells, world):
    return ": " + mask_text("  ".join(cells), world)


def text_lines(text, command, world):
    """The lines with their marks. Of a table of jobs the cells up to the state's reason or exit code count."""
    if EXACT.search(command):
        return ["| " + mask_text(line, world, r" *\b{}\b *").rstrip() for line in text.splitlines()] or ["|"]
    marked = []
    is_config = "hansad --peer" in command  # whose answer people append to a file
    for line in text.splitlines():
        cells = re.split(r"\s{2,}", line.strip())
        if line.startswith("Submitted batch job ") or is_config or len(cells) > 2 and line == line.upper():
            marked.append(cell_line(cells, world))
        elif len(cells) > 5 and re.fullmatch(r"[a-z0-9-]+-\d+(_\d+)?", cells[0]):
            marked.append(cell_line(cells[:5], world))
        else:
            marked.append(("~ " + mask_text(line, world)).rstrip())
    return marked


def metric_lines(text):
    """Names and labels of what Prometheus reads; not the order, the figures and the help."""
    series = [line for line in text.splitlines() if line.startswith(("# TYPE", "hansa_")) and 'le="0' not in line]
    masked = (re.sub(r'version="[^"]+"', 'version="<id>"', re.sub(r"^(h.*) \S+$", r"\1 <number>", line)) for line in series)
    return ["+ " + line for line in masked]


def recorded_lines(text, step, world):
    try:
        value = json.loads(text)
    except ValueError:
        value = None
    if isinstance(value, (dict, list)):
        return json_lines(mask_value(value, world))
    if "hansa_ready" in text:
        return metric_lines(text)
    if step.is_request:  # headers, then the body
        return [(": " if re.match(r"[A-Z][A-Za-z-]*: ", line) else "| ") + mask_text(line, world)
                for line in text.splitlines()]
    return text_lines(text, step.command, world)
