// A person's services, each with its address, its figures, its replicas and its keys.
import { useEffect, useState } from "preact/hooks";
import { change, useAnswer } from "../api";
import { Empty, Field, Figure, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Copyable, Secret } from "../parts/secret";
import { UserName } from "../parts/user_name";
import { refresh } from "../state";
import "../styles/machines.css";
import { amount, cost, moment, sentence, siteName, t } from "../text";
import type { Reply, Schemas } from "../types";

export type Service = Schemas["Service"];

type Key = Schemas["ServiceKey"];

// The URL is quoted for the shell, because the service's submitter chose the health path.
function curlLine({ address, health_path: path }: Service): string {
  return `curl -H "Authorization: Bearer $KEY" '${address}${path.replaceAll("'", "%27") || "/"}'`;
}

function Buttons({ service: { name, replicas_wanted: wanted } }: { service: Service }) {
  const [replicas, setReplicas] = useState(String(wanted));
  return (
    <div class="row">
      <Guarded
        label={t("serviceResize")}
        question={t("askServiceResize", name)}
        detail={t("serviceResizeDetail")}
        run={() => change("POST", `services/${name}/resize`, { replicas: Number(replicas) })}
      >
        <Field label="serviceReplicas" type="number" required min={1} max={100} value={replicas} set={setReplicas} />
      </Guarded>
      <Guarded
        label={t("machineStop")}
        class="danger"
        question={t("askServiceStop", name)}
        detail={t("serviceStopDetail")}
        run={() => change("POST", `services/${name}/stop`, {})}
      />
    </div>
  );
}

function Facts({ service }: { service: Service }) {
  const { delay_s: delay, day_cost: day, days_left: days } = service;
  return (
    <dl class="facts">
      <Figure label="serviceReady">{`${service.replicas_ready} / ${service.replicas_wanted}`}</Figure>
      <Figure label="serviceRequests">{amount(service.requests)}</Figure>
      <Figure label="serviceErrors">{amount(service.errors)}</Figure>
      <Figure label="serviceRefusals">{amount(service.refusals)}</Figure>
      {delay !== undefined && <Figure label="serviceDelay">{`${amount(delay * 1000)} ms`}</Figure>}
      {day && <Figure label="serviceDayCost">{cost(day.amount, day.currency)}</Figure>}
      {days !== undefined && <Figure label="serviceDaysLeft">{amount(days, 1)}</Figure>}
    </dl>
  );
}

function Replicas({ service }: { service: Service }) {
  return (
    <Table
      heads={["serviceReplica", "site", "state", "serviceOpenRequests", "serviceRemark"]}
      rows={service.replicas}
      id={(each) => each.job}
      empty="serviceNoReplicas"
      cells={({ job, site, state, open_requests: open, reason, is_of_older_version: isOlder }) => [
        <a href={`#/jobs/${job}`}>{job}</a>,
        site && siteName(site),
        t(`replica_${state}`),
        amount(open),
        reason ? sentence(reason.code, reason.values) : isOlder && t("serviceOlderVersion"),
      ]}
    />
  );
}

function Keys({ service, keys }: { service: Service; keys: Key[] }) {
  const [name, setName] = useState("");
  const [made, show] = useState<Key>();
  const make = async () => show(await change("POST", "service-keys", { service: service.name, name: name.trim() }));
  return (
    <>
      <div class="heading">
        <h3>{t("serviceKeys")}</h3>
        <Guarded label={t("serviceNewKey")} question={t("serviceNewKey")} detail={t("serviceKeyDetail")} run={make}>
          <Field label="name" required maxLength={60} value={name} set={setName} />
        </Guarded>
      </div>
      {made && keys.some((each) => each.id === made.id) && <Secret label="serviceKey" value={made.key!} />}
      <KeyTable keys={keys} counts={service.keys} />
    </>
  );
}

function KeyTable({ keys, counts = [] }: { keys: Key[]; counts?: Service["keys"] }) {
  const countOf = (id: string) => counts.find((each) => each.id === id);
  return (
    <Table
      heads={["name", "service", "tokenId", "serviceRequests", "serviceRefusals", "tokenMade", "user", "rowActions"]}
      rows={keys}
      id={(each) => each.id}
      empty="serviceNoKeys"
      cells={({ id, name, service, created, user }) => [
        name,
        service,
        <code>{id}</code>,
        amount(countOf(id)?.requests ?? 0),
        amount(countOf(id)?.refusals ?? 0),
        moment(created),
        <UserName of={user} />,
        <Guarded
          label={t("revokeToken")}
          class="danger"
          question={t("askRevokeKey", name || id)}
          detail={t("revokeKeyDetail")}
          run={() => change("DELETE", `service-keys/${id}`, undefined, t("tokenRevoked"))}
        />,
      ]}
    />
  );
}

function Title({ service }: { service: Service }) {
  const isUp = service.replicas_ready > 0;
  return (
    <h2>
      {service.name}{" "}
      <span class={`state tone ${isUp ? "RUNNING" : "PENDING"}`}>
        {t(service.is_updating ? "serviceUpdating" : isUp ? "serviceUp" : "serviceDown")}
      </span>
    </h2>
  );
}

function Problems({ service }: { service: Service }) {
  return service.problems.map(({ code, values }) => (
    <p class="band problem">
      {sentence(code, values)} {values?.job && <a href={`#/jobs/${values.job}`}>{t("serviceOpenJob")}</a>}
    </p>
  ));
}

// A service on a company's home, without its address, replicas and keys.
export function ServiceSummary({ service }: { service: Service }) {
  return (
    <section class="machine" aria-label={service.name}>
      <div class="heading">
        <Title service={service} />
        <a class="button" href="#/services">
          {t("serviceManage")}
        </a>
      </div>
      <Problems service={service} />
      <Facts service={service} />
    </section>
  );
}

function Row({ service, keys }: { service: Service; keys: Key[] }) {
  const { name, address, is_own: isOwn } = service;
  return (
    <section class="machine" aria-label={name}>
      <div class="heading">
        <Title service={service} />
        {isOwn && <Buttons service={service} />}
      </div>
      <Problems service={service} />
      <Facts service={service} />
      <Copyable label="serviceAddress" value={address} />
      <Copyable label="serviceTry" value={curlLine(service)} />
      <Replicas service={service} />
      {isOwn && <Keys service={service} keys={keys.filter((each) => each.service === name)} />}
    </section>
  );
}

// This screen polls, because a service's health and traffic change without any event.
export function Services() {
  const answer = useAnswer<Reply<"list_services">>("services");
  const keys = useAnswer<Reply<"list_service_keys">>("service-keys").value?.keys ?? [];
  useEffect(() => {
    const timer = setInterval(() => document.hidden || refresh(), 3000);
    return () => clearInterval(timer);
  }, []);
  if (!answer.value) return <Pending answer={answer} />;
  const { services } = answer.value;
  const unused = keys.filter((key) => !services.some((each) => each.is_own && each.name === key.service));
  return (
    <>
      <div class="heading">
        <p class="faint">{t("servicesHelp")}</p>
        <a class="button" href="#/platform">
          {t("serviceFromTemplate")}
        </a>
      </div>
      {services.length === 0 && <Empty text="servicesNone" />}
      {services.map((each) => (
        <Row key={each.address} service={each} keys={keys} />
      ))}
      {unused.length > 0 && (
        <section>
          <h2>{t("serviceOtherKeys")}</h2>
          <KeyTable keys={unused} />
        </section>
      )}
    </>
  );
}
