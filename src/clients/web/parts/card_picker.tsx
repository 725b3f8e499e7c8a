import { useState } from "preact/hooks";
import { type Card, modelName } from "../cards";
import { shopPrice } from "../price";
import "../styles/shop.css";
import { amount, bytes, priced, t } from "../text";

const shownFirst = 8;

export function CardPicker({ cards, chosen, pick }: { cards: Card[]; chosen?: Card; pick: (card: Card) => void }) {
  const [showsAll, showAll] = useState(false);
  const shown = cards.filter((card, i) => showsAll || i < shownFirst || card === chosen);
  return (
    <>
      <div class="shop">
        {shown.map((card) => (
          <button type="button" aria-pressed={card === chosen} onClick={() => pick(card)}>
            <strong>{modelName(card.model) || t("cardCpu")}</strong>
            {card.gigabytes && <span>{t("cardMemory", card.gigabytes)}</span>}
            <small>{t(card.model ? "cardIncludes" : "coreIncludes", bytes(card.mib * 2 ** 20), amount(Math.floor(card.cores) || card.cores, 1))}</small>
            <span class="rate">
              {card.isFrom && t("cardFrom")}
              <b>{shopPrice(card.price)}</b> {priced("", card.currency)}
              {t(card.model ? "cardHour" : "coreHour")}
            </span>
            <span class={`state tone ${card.free > 0 ? "alive" : "pending"}`}>
              {card.free > 0 ? t("cardsFree", amount(card.free)) : t("cardsBusy")}
            </span>
          </button>
        ))}
      </div>
      {shown.length < cards.length && (
        <button type="button" class="link" onClick={() => showAll(true)}>
          {t("cardsAll", amount(cards.length))}
        </button>
      )}
    </>
  );
}
