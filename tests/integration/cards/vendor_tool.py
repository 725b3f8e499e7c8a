#!/usr/bin/python3 -IS
"""Prints what nvidia-smi, npu-smi or cnmon would, by the name under which it is called. nodes.py writes the state."""
import json
import os
import sys
import time

STATE = "/usr/local/cards/state"


def nvidia_smi(cards, options):
    """Like the drivers of 2023, it lists no card in a query while one is lost."""
    shown = [card for card in cards if os.access(card["device"], os.R_OK)
             and options.get("--id", card["id"]) == card["id"]]
    lost = [f"Unable to determine the device handle for GPU{card['bus']}: Unknown Error" for card in shown
            if card["lost"]]
    if "-L" in options:
        return [f"GPU {number}: {card['product']} (UUID: {card['id']})" for number, card in enumerate(shown)
                if not card["lost"]] + lost
    return lost[:1] or [", ".join(str({
        "pci.bus_id": "0000" + card["bus"].upper(), "name": card["product"], "memory.total": card["total"],
        "memory.used": card["used"], "utilization.gpu": card["load"], "pstate": "P0",
        "mig.mode.current": "Enabled" if card["mig"] else "Disabled",
        "ecc.errors.uncorrected.volatile.total": card["errors"]}[field]) for field in options["--query-gpu"].split(","))
        for card in shown]


def npu_smi(cards, options):
    shown = [(number, card) for number, card in enumerate(cards) if not card["lost"]]
    if "-m" in options:
        return ["\tNPU ID    Chip ID    Chip Logic ID    Chip Name"] + [
            f"\t{number}    0    {number}    Ascend {card['product']}\n\t{number}    1    -    Mcu"
            for number, card in shown]
    return ["| NPU   Name     | Health | Power(W)    Temp(C)           Hugepages-Usage(page)|",
            "| Chip           | Bus-Id | AICore(%)   Memory-Usage(MB)  HBM-Usage(MB)        |"] + [
        f"| {number}     {card['product']}    | {'Critical' if card['errors'] else 'OK'}  | 97.5    41    0    / 0  |\n"
        f"| 0   | {card['bus'].upper()}  | {card['load']}    0    / 0     {card['used']:<5}/ {card['total']}  |"
        for number, card in shown]


def cnmon(cards, _):
    return [f"""Card {number}
    Product Name                   : {card['product']}
    Health State                   :
        Device                     : {'Fault' if card['errors'] else 'Good'}
        Driver                     : Running
    Utilization                    :
        MLU Average                : {card['load']} %
    Physical Memory Usage          :
        Total                      : {card['total']} MiB
        Used                       : {card['used']} MiB""" for number, card in enumerate(cards) if not card["lost"]]


def main():
    while os.path.exists(STATE + ".hangs"):
        time.sleep(0.2)
    of_node = f"{STATE}.{os.environ.get('SLURMD_NODENAME')}"
    with open(of_node if os.path.exists(of_node) else STATE, encoding="utf-8") as file:
        cards = json.load(file)
    tool = {"nvidia-smi": nvidia_smi, "npu-smi": npu_smi, "cnmon": cnmon}[os.path.basename(sys.argv[0])]
    print(*tool(cards, dict(word.partition("=")[::2] for word in sys.argv[1:])), sep="\n")


main()
