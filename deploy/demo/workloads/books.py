"""The books of a small company: adds up the year of its ledger.

Reads ledger.csv, writes total-year.json (in fen, so that nothing is rounded)
"""
import csv
import json


def main():
    revenue = tax = rows = 0
    with open("ledger.csv", newline="") as file:
        for row in csv.DictReader(file):
            revenue += int(row["fen"])
            tax += int(row["fen"]) * int(row["tax_percent"]) // 100
            rows += 1
    with open("total-year.json", "w") as out:
        json.dump({"rows": rows, "revenue_fen": revenue, "tax_fen": tax}, out)
    print(f"{rows} rows, {revenue / 100:.2f} yuan, tax {tax / 100:.2f}")


if __name__ == "__main__":
    main()
