CREATE TABLE IF NOT EXISTS products (
    sku text PRIMARY KEY,
    price_cents integer NOT NULL,
    stock integer NOT NULL CHECK (stock >= 0)
);

CREATE TABLE IF NOT EXISTS orders (
    id bigserial PRIMARY KEY,
    idempotency_key text UNIQUE,
    sku text NOT NULL REFERENCES products,
    quantity integer NOT NULL,
    status text NOT NULL DEFAULT 'pending',
    queued_at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE IF NOT EXISTS payments (
    id bigserial PRIMARY KEY,
    order_id bigint NOT NULL REFERENCES orders,
    amount_cents integer NOT NULL
);
